/** The HTTP server: the web UI, the API, the fetch trigger, and the access check for every request. */
package dev.ensembled.web;
