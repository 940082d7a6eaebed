package dev.ensembled.e2e.harness;

import dev.ensembled.Tools;
import java.util.List;

/** Runs the helm CLI. */
public final class Helm {
    private Helm() {}

    public static Command helm(String... arguments) {
        Tools.requireProgram("helm", "it from https://helm.sh or conda-forge (kubernetes-helm)");
        return new Command(List.of("helm")).and(arguments);
    }
}
