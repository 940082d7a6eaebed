package dev.ensembled.reconciler.accept;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.read.ParsedCommit;
import dev.ensembled.reconciler.spec.read.ParsedCommit.Found;
import dev.ensembled.reconciler.spec.validation.Violation;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The texts of {@code status.source.message}, except for pending removals. They name no commit, because every push
 * would then rewrite every resource.
 */
final class SourceMessages {
    private static final int MAX_LISTED = 5;

    private SourceMessages() {}

    static String held(ParsedCommit parsed, String path) {
        List<Violation> all = parsed.violations().stream().sorted().toList();
        List<Violation> own =
                all.stream().filter(violation -> violation.file().equals(path)).toList();
        List<Violation> relevant = own.isEmpty() ? all : own;
        String listed =
                relevant.stream().limit(MAX_LISTED).map(Violation::toString).collect(Collectors.joining("; "));
        String rest = relevant.size() > MAX_LISTED ? "; and " + (relevant.size() - MAX_LISTED) + " more" : "";
        return "The last good spec stays in force until this is fixed: " + listed + rest;
    }

    static String held(Violation why) {
        return "The last good spec stays in force until this is fixed: " + why;
    }

    static String neededByData(String key) {
        return "was true and is removed, so the servers would permanently delete znodes with a time to live when they restart:"
                + " restore " + key + ", or set it to false if there are no such znodes";
    }

    static String noEnsemble(EnsembleId id) {
        return "this file defined the ensemble " + id
                + ", and its current content defines no ensemble: restore its spec, or remove the file";
    }

    static String renamed(EnsembleId id, String path, EnsembleId other) {
        return other + " replaces the ensemble " + id + ", which " + path
                + " defined; neither is changed, since the name and the"
                + " namespace of an ensemble are immutable. To replace " + id + ", remove it in one commit, and define "
                + other + " in the next commit";
    }

    /** For a file without a namespace, after the default namespace has changed. */
    static String otherNamespace(EnsembleId id, EnsembleId other) {
        return "this file defined the ensemble " + id + ", and defines " + other
                + " instead, since it names no namespace and the default one is " + other.namespace()
                + "; neither is changed. To keep " + id + ", set metadata.namespace to " + id.namespace();
    }

    /** For a file that defines an ensemble owned by a different source or installation. */
    static String ofAnother(EnsembleId id, SourceStatus status, Origin origin) {
        Optional<String> sibling = origin.recordedName(status);
        if (sibling.isPresent()) {
            return "the ensemble " + id + " was accepted by the source " + sibling.get() + ", " + status.path() + " of "
                    + status.origin() + ", and is not taken over by the source " + origin.name() + ", "
                    + origin.source() + ": remove it here; or remove it there, and it is then taken over";
        }
        return "the ensemble " + id + " was accepted from " + status.origin() + " by the installation "
                + status.installation() + ", and is not taken over by " + origin.source()
                + ": remove it here; or set deletionPolicy: Orphan there, and then remove it there. If no installation"
                + " follows that source any longer: " + releaseCommand(id);
    }

    /** For an ensemble that several sources define. */
    static String contended(Found file, Origin origin, Definition other, boolean owned) {
        return "the ensemble " + file.id() + " is defined by the source " + origin.name() + ", " + file.path() + " of "
                + origin.source() + ", and by the " + other
                + (owned
                        ? "; the source " + origin.name() + " accepted it, and no change of it is accepted"
                        : "; no definition is used")
                + " until only one remains: remove one of them";
    }

    /** For an ensemble whose source is no longer configured. The text is the same whichever source reports it. */
    static String released(EnsembleId id, SourceStatus status) {
        return "The last good spec stays in force: it was accepted from " + status.origin() + " ("
                + status.installation() + "), a source that ensembled does not follow any longer. "
                + keep(id) + "; to remove it, run " + releaseCommand(id)
                + ", set spec.deletionPolicy to Delete in its ZooKeeperEnsemble resource, and then delete the resource.";
    }

    static String otherSource(EnsembleId id, SourceStatus status, Origin origin) {
        return "It was accepted from " + status.origin() + ", and ensembled now follows " + origin.source()
                + ", which does not define it; it keeps running. " + redefinition(id);
    }

    static String hidden(String path) {
        return "The last good spec stays in force: " + path
                + " is now in a submodule or behind a symbolic link, which are not followed. Restore the file itself.";
    }

    static String unread(EnsembleId id, String path, Set<String> sources) {
        return "The last good spec stays in force: " + path + " no longer defines " + id
                + ", which is not removed before the source " + String.join(", ", sources)
                + " has been read, since it may define it.";
    }

    static String noLongerDefined(EnsembleId id, String path) {
        return path + " no longer defines it; it keeps running. " + redefinition(id);
    }

    static String notRemoved(EnsembleId id, String path, String why) {
        return path + " no longer defines it, and its deletionPolicy is Delete, but it is not removed: " + why + ". "
                + keep(id) + "; to remove it, delete its ZooKeeperEnsemble resource.";
    }

    static String removed(EnsembleId id, String path) {
        return path + " no longer defines " + id + ", and its deletionPolicy is Delete";
    }

    /** Lists the first few names, in order. */
    static String some(Collection<String> names) {
        String listed = names.stream().sorted().limit(MAX_LISTED).collect(Collectors.joining(", "));
        return names.size() > MAX_LISTED ? listed + " and " + (names.size() - MAX_LISTED) + " more" : listed;
    }

    private static String keep(EnsembleId id) {
        return "To keep it, define " + id + " in a file again";
    }

    private static String releaseCommand(EnsembleId id) {
        return Requests.command(id, "source-state", "Orphaned");
    }

    /**
     * Recommends {@code Delete}, because with any other policy the servers keep running after the resource is deleted.
     */
    private static String redefinition(EnsembleId id) {
        return keep(id) + "; to remove it, define it with deletionPolicy: Delete, and then remove the file.";
    }
}
