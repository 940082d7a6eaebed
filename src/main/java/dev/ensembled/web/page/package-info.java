/** The view models that the templates render. Pure. */
package dev.ensembled.web.page;
