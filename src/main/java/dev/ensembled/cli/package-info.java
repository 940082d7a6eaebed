/** The CLI: the subcommands, and their output formats. */
package dev.ensembled.cli;
