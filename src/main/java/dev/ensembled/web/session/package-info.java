/** The login sessions of the web UI, which last at most as long as the process. */
package dev.ensembled.web.session;
