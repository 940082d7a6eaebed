/** The output formats of {@code validate}: for terminals, scripts and CI systems. */
package dev.ensembled.cli.violations;
