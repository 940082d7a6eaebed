/** The view models that the templates render. */
package dev.ensembled.web.page;
