package dev.ensembled.telemetry.notification;

import java.util.Locale;

/** The severity of a notification, in ascending order. */
public enum Severity {
    /** Normal operation. */
    INFO,
    /** Nothing is broken, but the user must make a decision. */
    WARNING,
    /** A problem that will not resolve itself. */
    ERROR;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
