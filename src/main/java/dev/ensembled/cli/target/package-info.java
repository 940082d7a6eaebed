/** How a command finds and connects to its ensembles and its daemon. */
package dev.ensembled.cli.target;
