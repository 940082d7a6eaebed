/** Logs what happens to ensembles: one line for each change, and nothing in between. */
package dev.ensembled.telemetry.log;
