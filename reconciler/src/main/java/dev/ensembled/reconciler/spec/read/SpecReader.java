package dev.ensembled.reconciler.spec.read;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.spec.read.DocumentReader.Result;
import dev.ensembled.reconciler.spec.read.ParsedCommit.ParsedEnsemble;
import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.reconciler.spec.validation.Policy;
import dev.ensembled.reconciler.spec.validation.Violation;
import dev.ensembled.reconciler.spec.yaml.Location;
import dev.ensembled.reconciler.spec.yaml.YamlDocument;
import dev.ensembled.reconciler.spec.yaml.YamlText;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses and validates the files of one commit. Instances are immutable and thread-safe.
 *
 * <ol>
 *   <li>Each file is split into documents, and each document is parsed with resource limits ({@link YamlText}).
 *   <li>Documents of other kinds are skipped with a note. So are unparsable documents, unless their text declares our
 *       kind ({@link KindDetector}).
 *   <li>An ensemble is checked against the generated schema and then by each rule independently, so that all violations
 *       are found at once.
 *   <li>Files used as Kustomize patches are rejected ({@link Patches}).
 *   <li>If two documents define the same ensemble, both are rejected.
 * </ol>
 */
public final class SpecReader {
    /** The number of violations per commit after which only the first violation in each file is listed. */
    public static final int MAX_VIOLATIONS = 1_000;

    private static final int MAX_NOTES = 2_000;
    private static final int MAX_LISTED_DUPLICATES = 5;
    private static final YAMLMapper YAML = new YAMLMapper();

    private final DocumentReader documentReader;

    /** An ensemble document and the file containing it. */
    private record Definition(String path, EnsembleId id, Result result) {
        String formatLocation() {
            Location location = result.location();
            return path + ":" + location.line() + ":" + location.column();
        }
    }

    /**
     * Creates a reader for an installation with the default policy.
     *
     * @param defaultNamespace the namespace for documents that omit it
     * @param allowedNamespaces the namespaces that may contain ensembles; empty for no restriction
     */
    public SpecReader(String defaultNamespace, Set<String> allowedNamespaces) {
        this(defaultNamespace, Policy.DEFAULT.withNamespaces(allowedNamespaces));
    }

    /** Creates a reader for an installation without a mirror. */
    public SpecReader(String defaultNamespace, Policy policy) {
        this(defaultNamespace, policy, Mirror.NONE);
    }

    /**
     * Creates a reader for an installation.
     *
     * @param defaultNamespace the namespace for documents that omit it
     * @param policy what the installation permits ensembles to do
     */
    public SpecReader(String defaultNamespace, Policy policy, Mirror mirror) {
        this.documentReader = new DocumentReader(defaultNamespace, policy, mirror);
    }

    /** Reads all files. Invalid content never causes an exception. */
    public ParsedCommit read(List<SourceFile> files) {
        return combine(files.stream().map(this::read).toList());
    }

    /** Reads a subset of a repository's files. The caller supplies the patches of the whole repository. */
    public ParsedCommit read(List<SourceFile> files, Map<String, Patches.Use> patches) {
        return combine(files.stream().map(this::read).toList(), patches);
    }

    /** Combines the results for all files of a commit. */
    ParsedCommit combine(List<ParsedFile> files) {
        return combine(files, Patches.findInParsedFiles(files));
    }

    private static ParsedCommit combine(List<ParsedFile> parsedFiles, Map<String, Patches.Use> patches) {
        List<ParsedFile> files = parsedFiles.stream()
                .map(file -> patches.containsKey(file.path()) ? file.asPatch(patches.get(file.path())) : file)
                .toList();
        Map<EnsembleId, List<Definition>> definitionsById = files.stream()
                .flatMap(file -> file.namedDocuments().stream()
                        .flatMap(result -> result.id().stream().map(id -> new Definition(file.path(), id, result))))
                .collect(Collectors.groupingBy(Definition::id, TreeMap::new, Collectors.toList()));
        List<Violation> violations = new ArrayList<>();
        files.forEach(file -> violations.addAll(file.violations()));
        Set<String> invalidPaths = violations.stream().map(Violation::file).collect(Collectors.toSet());
        for (List<Definition> definitions : definitionsById.values()) {
            if (definitions.size() > 1) {
                Optional<Definition> patch = definitions.stream()
                        .filter(definition -> patches.containsKey(definition.path()))
                        .findFirst();
                definitions.stream()
                        .filter(definition -> !patches.containsKey(definition.path()))
                        .filter(definition -> invalidPaths.add(definition.path()) || violations.size() < MAX_VIOLATIONS)
                        .forEach(definition -> violations.add(
                                patch.map(patchDefinition -> patchedBaseViolation(definition, patchDefinition))
                                        .orElseGet(() -> duplicateViolation(definition, definitions))));
            }
        }
        return toParsedCommit(files, violations, definitionsById);
    }

    /**
     * Validates a resource that does not come from a file, such as one applied to the cluster by another tool. This is
     * needed because the API server cannot enforce every rule. The returned violations use the ensemble's ID as their
     * file name, and their locations are meaningless.
     */
    public List<Violation> check(ZooKeeperEnsemble resource) {
        ZooKeeperEnsemble copy = new ZooKeeperEnsemble();
        copy.setMetadata(new ObjectMetaBuilder()
                .withNamespace(resource.getMetadata().getNamespace())
                .withName(resource.getMetadata().getName())
                .build());
        copy.setSpec(resource.getSpec());
        return read(List.of(SourceFile.of(resource.id().toString(), toYaml(copy))))
                .violations();
    }

    private static String toYaml(ZooKeeperEnsemble resource) {
        try {
            return YAML.writeValueAsString(resource);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the resource cannot be written as YAML", e);
        }
    }

    /** Reads a single file in isolation. */
    ParsedFile read(SourceFile file) {
        Findings findings = new Findings(file.path());
        List<YamlDocument> documents = YamlText.read(file.text());
        List<Result> namedDocuments = file.contextOnly() ? List.of() : readEnsembles(file, documents, findings);
        return new ParsedFile(
                file.path(),
                file.hasContent(),
                findings.violations(),
                findings.notes(),
                namedDocuments,
                Kustomization.of(file.path(), documents),
                Patches.References.of(file.path(), documents),
                file.contextOnly());
    }

    private List<Result> readEnsembles(SourceFile file, List<YamlDocument> documents, Findings findings) {
        file.readError().ifPresent(readError -> {
            if (readError.declaresEnsemble()) {
                findings.addViolation(Location.START, "", readError.reason());
            } else {
                findings.addNote(Location.START, "", Violation.IGNORED + readError.reason());
            }
        });
        return documents.stream()
                .flatMap(document -> documentReader.read(document, findings).stream())
                .filter(result -> result.id().isPresent())
                .toList();
    }

    /** The base of a patch is rejected too, because the ensemble would otherwise run without the patch's settings. */
    private static Violation patchedBaseViolation(Definition base, Definition patch) {
        return createViolation(
                base, "ensemble " + base.id() + " is patched by " + patch.path() + ", and " + Kustomization.REMEDY);
    }

    private static Violation duplicateViolation(Definition definition, List<Definition> definitions) {
        String otherLocations = definitions.stream()
                .filter(other -> !other.formatLocation().equals(definition.formatLocation()))
                .limit(MAX_LISTED_DUPLICATES)
                .map(Definition::formatLocation)
                .collect(Collectors.joining(", "));
        int omittedCount = definitions.size() - 1 - MAX_LISTED_DUPLICATES;
        String message = "ensemble " + definition.id() + " is also defined at " + otherLocations
                + (omittedCount > 0 ? " and " + omittedCount + " more locations" : "")
                + "; no definition is used until only one remains: remove or rename the others";
        return createViolation(definition, message);
    }

    private static Violation createViolation(Definition definition, String message) {
        Location location = definition.result().location();
        return new Violation(
                definition.path(), location.line(), location.column(), "metadata.name", Findings.oneLine(message));
    }

    private static ParsedCommit toParsedCommit(
            List<ParsedFile> files, List<Violation> violations, Map<EnsembleId, List<Definition>> definitionsById) {
        List<ParsedEnsemble> validEnsembles = new ArrayList<>();
        Set<EnsembleId> invalidIds = new TreeSet<>();
        Map<String, List<Kustomization>> kustomizations = Kustomization.indexByResource(files);
        List<Violation> kustomizeNotes = new ArrayList<>();
        definitionsById.forEach((id, definitions) -> {
            Definition first = definitions.get(0);
            if (definitions.size() == 1 && first.result().resource().isPresent()) {
                List<Violation> notes = Kustomization.findWarnings(kustomizations, first.path(), id, first.result());
                kustomizeNotes.addAll(notes);
                validEnsembles.add(new ParsedEnsemble(
                        first.result().resource().get(),
                        first.path(),
                        Stream.concat(first.result().notes().stream(), notes.stream())
                                .toList(),
                        first.result().inDefaultNamespace()));
            } else {
                invalidIds.add(id);
            }
        });
        return new ParsedCommit(
                validEnsembles,
                violations.stream().sorted().toList(),
                invalidIds,
                violations.stream().map(Violation::file).collect(Collectors.toSet()),
                Stream.concat(files.stream().flatMap(file -> file.notes().stream()), kustomizeNotes.stream())
                        .sorted(Comparator.comparing(note -> note.field().isEmpty()))
                        .limit(MAX_NOTES)
                        .toList(),
                files.stream()
                        .filter(file -> !file.contextOnly())
                        .collect(Collectors.toMap(ParsedFile::path, ParsedFile::hasContent, Boolean::logicalOr)));
    }
}
