/** Output helpers: tables, colors, JSON and YAML. */
package dev.ensembled.cli.text;
