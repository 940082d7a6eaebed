package dev.ensembled.cli;

import picocli.CommandLine.Option;

/** The option that selects text or JSON output. */
final class OutputOption {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Format format;

    /** The output formats, named as on the command line. */
    enum Format {
        text,
        json
    }

    boolean isJson() {
        return format == Format.json;
    }
}
