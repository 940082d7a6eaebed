package dev.ensembled.e2e.harness;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A packaged version of ensembled.
 *
 * @param root its source tree, with the packaged daemon in {@code target}
 * @param image the daemon's image, with a tag
 */
public record Build(Path root, String image) {
    /** The version under test. */
    public static final Build TODAY = new Build(TestCluster.root(), TestCluster.image());

    /** The first release; {@code .ci/former} builds it. */
    public static final Build FORMER =
            new Build(TODAY.root.resolve("target/former"), TODAY.image.replaceFirst(":[^:/]*$", ":former"));

    /** The second release; {@code .ci/former previous} builds it. */
    public static final Build PREVIOUS =
            new Build(TODAY.root.resolve("target/previous"), TODAY.image.replaceFirst(":[^:/]*$", ":previous"));

    /** The latest release; {@code .ci/former latest} builds it. */
    public static final Build LATEST =
            new Build(TODAY.root.resolve("target/latest"), TODAY.image.replaceFirst(":[^:/]*$", ":released"));

    /** A test condition: whether the latest release has been built. */
    public static boolean hasLatest() {
        return Files.exists(LATEST.root.resolve("target/quarkus-app/quarkus-run.jar"));
    }

    /** A test condition: whether the second release has been built. */
    public static boolean hasPrevious() {
        return Files.exists(PREVIOUS.root.resolve("target/quarkus-app/quarkus-run.jar"));
    }

    /** A test condition: whether the first release has been built. */
    public static boolean hasFormer() {
        return Files.exists(FORMER.root.resolve("target/quarkus-app/quarkus-run.jar"));
    }
}
