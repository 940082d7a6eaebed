package dev.ensembled.e2e.harness;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A packaged version of ensembled.
 *
 * @param root of its source tree, with the packaged daemon in {@code target}
 * @param image of its daemon, with a tag
 */
public record Build(Path root, String image) {
    /** The version under test. */
    public static final Build TODAY = new Build(TestCluster.root(), TestCluster.image());

    /** The first version that people installed; {@code .ci/former} builds it. */
    public static final Build FORMER =
            new Build(TODAY.root.resolve("target/former"), TODAY.image.replaceFirst(":[^:/]*$", ":former"));

    /** The second release; {@code .ci/former previous} builds it. */
    public static final Build PREVIOUS =
            new Build(TODAY.root.resolve("target/previous"), TODAY.image.replaceFirst(":[^:/]*$", ":previous"));

    /** The latest release; {@code .ci/former latest} builds it. */
    public static final Build LATEST =
            new Build(TODAY.root.resolve("target/latest"), TODAY.image.replaceFirst(":[^:/]*$", ":released"));

    /** Whether the latest release was built: for the condition of a test. */
    public static boolean hasLatest() {
        return Files.exists(LATEST.root.resolve("target/quarkus-app/quarkus-run.jar"));
    }

    /** Whether the previous release was built: for the condition of a test. */
    public static boolean hasPrevious() {
        return Files.exists(PREVIOUS.root.resolve("target/quarkus-app/quarkus-run.jar"));
    }

    /** Whether the former version was built: for the condition of a test. */
    public static boolean hasFormer() {
        return Files.exists(FORMER.root.resolve("target/quarkus-app/quarkus-run.jar"));
    }
}
