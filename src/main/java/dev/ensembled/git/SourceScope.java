package dev.ensembled.git;

import dev.ensembled.git.settings.GitSettings;
import dev.ensembled.reconciler.accept.Origin;
import dev.ensembled.reconciler.spec.read.SpecReader;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The place of a source among the sources of its daemon.
 *
 * @param origin its identity, which is recorded with each ensemble
 * @param namespaces the namespaces that it may touch; empty for all that the installation may manage
 * @param definitions what the sources of the daemon define
 * @param neighbors the other sources that follow the same repository
 */
public record SourceScope(
        Origin origin, Set<String> namespaces, SharedDefinitions definitions, List<Neighbor> neighbors) {

    /**
     * Another source of the same repository.
     *
     * @param path its directory; empty for the whole repository
     * @param specs reads files as that source does
     */
    public record Neighbor(String name, String path, SpecReader specs) {}

    public SourceScope {
        Objects.requireNonNull(origin, "origin");
        namespaces = Set.copyOf(namespaces);
        Objects.requireNonNull(definitions, "definitions");
        neighbors = List.copyOf(neighbors);
    }

    /** The scope of the only source of a daemon. */
    public static SourceScope alone(GitSettings settings, String installation) {
        return new SourceScope(
                new Origin(settings.origin(), installation), Set.of(), new SharedDefinitions(), List.of());
    }
}
