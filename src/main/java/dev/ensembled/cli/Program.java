package dev.ensembled.cli;

/** The name under which the user invoked this program. */
public final class Program {
    private Program() {}

    /** Returns {@code ensembled}, or {@code kubectl ensembled} if kubectl started the launcher as its plugin. */
    public static String name() {
        return System.getProperty("ensembled.program", "ensembled");
    }
}
