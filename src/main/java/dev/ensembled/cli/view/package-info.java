/** Formats status, history, backups and plans as text and JSON. */
package dev.ensembled.cli.view;
