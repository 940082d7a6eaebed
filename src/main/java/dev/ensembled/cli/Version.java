package dev.ensembled.cli;

import java.util.Optional;
import picocli.CommandLine.IVersionProvider;

/** Provides the output of {@code --version}. */
public final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"ensembled " + number()};
    }

    /** Returns the version of this build. */
    public static String number() {
        return Optional.ofNullable(Version.class.getPackage().getImplementationVersion())
                .orElse("(development)");
    }
}
