package dev.ensembled.local.file;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a file exists but has no valid content. The file is left unchanged, and the message says what to do. */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1;

    public UnreadableFileException(Path file, String reason, String remedy, Throwable cause) {
        super(file + " cannot be read: " + reason + ". " + remedy, cause);
    }
}
