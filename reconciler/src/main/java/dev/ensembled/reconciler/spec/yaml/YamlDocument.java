package dev.ensembled.reconciler.spec.yaml;

import java.util.List;
import java.util.Optional;

/**
 * One document of a YAML file.
 *
 * @param location where the document begins
 * @param root the root node, which is partial if the document is incomplete; empty if there is no content
 * @param text the part of the file from which the document was read
 * @param complete whether the document was read to its end, with or without problems
 * @param problems the YAML errors
 */
public record YamlDocument(
        Location location, String text, Optional<YamlNode> root, boolean complete, List<YamlProblem> problems) {
    public YamlDocument {
        problems = List.copyOf(problems);
    }

    /**
     * A YAML error in a document.
     *
     * @param path the field's path, such as {@code spec.voters}; empty if unknown
     */
    public record YamlProblem(Location location, String path, String message) {}
}
