package dev.ensembled.settings;

import dev.ensembled.forge.settings.ForgeSettings;
import dev.ensembled.git.reference.Reference;
import dev.ensembled.git.settings.GitSettings;
import dev.ensembled.git.settings.RemoteUrl;
import dev.ensembled.git.settings.SignaturePolicy;
import dev.ensembled.reconciler.accept.Origin;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the source named {@code default} from the {@code ENSEMBLED_GIT_*} settings. */
final class GitConnection {
    private GitConnection() {}

    /**
     * Returns the settings of the source.
     *
     * @return empty if no repository is configured
     * @throws IllegalArgumentException if a setting is invalid; the message names it and says how to correct it
     */
    static Optional<SourceSettings> of(Settings.Git git) {
        return git.uri().filter(uri -> !uri.isBlank()).map(uri -> {
            GitSettings settings = new GitSettings(
                    RemoteUrl.of(uri),
                    resolveReference(git),
                    git.allowRewrite(),
                    git.path().orElse(""),
                    git.interval(),
                    git.timeout(),
                    SourceSettings.credentialFiles(RemoteUrl.of(uri), git.credentials()),
                    cacheDirectory(git),
                    new SignaturePolicy(git.verify(), git.signers()));
            return new SourceSettings(
                    Origin.DEFAULT_NAME,
                    settings,
                    git.credentials(),
                    Set.of(),
                    buildForgeSettings(git.forge(), settings));
        });
    }

    /** The Git cache directory of the default source. Other sources use subdirectories of it. */
    static Path cacheDirectory(Settings.Git git) {
        return git.cache().orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir"), "ensembled-git"));
    }

    private static Optional<ForgeSettings> buildForgeSettings(Settings.Forge forge, GitSettings git) {
        return forge.type()
                .map(type -> ForgeSettings.of(
                        type,
                        git.url(),
                        forge.api().filter(text -> !text.isBlank()),
                        forge.repository().filter(text -> !text.isBlank()),
                        forge.credentials(),
                        forge.forks(),
                        forge.context()));
    }

    private static Reference resolveReference(Settings.Git git) {
        Map<String, Optional<String>> values =
                Map.of("branch", git.branch(), "tag", git.tag(), "semver", git.semver(), "commit", git.commit());
        return ReferenceChoice.of(values::get, setting -> "ENSEMBLED_GIT_" + setting.toUpperCase(Locale.ROOT));
    }
}
