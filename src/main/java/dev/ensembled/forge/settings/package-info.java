/** Which Git provider to report to, and how to authenticate there. */
package dev.ensembled.forge.settings;
