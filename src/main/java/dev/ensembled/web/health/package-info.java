/** The health endpoints at {@code /q/health}. */
package dev.ensembled.web.health;
