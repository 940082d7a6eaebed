package dev.ensembled.reconciler.spec.read;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.spec.validation.FieldSchema;
import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.reconciler.spec.validation.MetadataRule;
import dev.ensembled.reconciler.spec.validation.Policy;
import dev.ensembled.reconciler.spec.validation.SchemaCheck;
import dev.ensembled.reconciler.spec.validation.SpecRule;
import dev.ensembled.reconciler.spec.validation.Suggestion;
import dev.ensembled.reconciler.spec.validation.Violation;
import dev.ensembled.reconciler.spec.validation.pod.OwnPodsRule;
import dev.ensembled.reconciler.spec.yaml.Characters;
import dev.ensembled.reconciler.spec.yaml.Location;
import dev.ensembled.reconciler.spec.yaml.YamlDocument;
import dev.ensembled.reconciler.spec.yaml.YamlNode;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Sequence;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads one YAML document: decides whether it is an ensemble, validates it, and binds it to the resource. */
final class DocumentReader {
    private static final List<String> API_VERSIONS =
            List.of(ZooKeeperEnsemble.API_VERSION, ZooKeeperEnsemble.GROUP + "/" + ZooKeeperEnsemble.PREVIOUS_VERSION);
    private static final int MAX_PATH_LENGTH = 600;
    private static final Set<String> FIELDS = Set.of("apiVersion", "kind", "metadata", "spec");

    private final FieldSchema schema;
    private final List<SpecRule> rules;
    private final String defaultNamespace;
    private final Policy policy;
    private final Mirror mirror;

    /**
     * The result of reading one document.
     *
     * @param id the ensemble's ID, if its name could be read
     * @param location the location of the name, or of the document if it has no name
     * @param resource the ensemble, if the document has no violations
     * @param notes the warnings about the ensemble
     * @param inDefaultNamespace whether the document omits the namespace
     */
    record Result(
            Optional<EnsembleId> id,
            Location location,
            Optional<ZooKeeperEnsemble> resource,
            List<Violation> notes,
            boolean inDefaultNamespace) {}

    DocumentReader(String defaultNamespace, Policy policy, Mirror mirror) {
        this.schema = EnsembleSchema.spec();
        this.rules = SpecRules.createAll(policy);
        this.defaultNamespace = defaultNamespace;
        this.policy = policy;
        this.mirror = mirror;
    }

    /**
     * Returns the ensembles in a document. The list is empty if the document is empty or of a different kind. Only
     * ensemble documents can have violations, because repositories also contain files for other tools.
     */
    List<Result> read(YamlDocument document, Findings findings) {
        Optional<YamlNode> root = document.root().filter(node -> !isNull(node));
        Optional<Mapping> mapping = root.filter(Mapping.class::isInstance).map(Mapping.class::cast);
        boolean hasEnsembleKind = mapping.filter(DocumentReader::isEnsemble).isPresent();
        if (hasEnsembleKind || (!document.problems().isEmpty() && KindDetector.declaresEnsemble(document.text()))) {
            int violationsBefore = findings.count();
            document.problems()
                    .forEach(problem -> findings.addViolation(problem.location(), problem.path(), problem.message()));
            return hasEnsembleKind && document.complete()
                    ? List.of(readEnsemble(mapping.get(), findings, violationsBefore))
                    : mapping.map(this::toNameOnlyResult).stream().toList();
        }
        List<Mapping> listItems = root.stream()
                .flatMap(DocumentReader::streamListItems)
                .filter(DocumentReader::isEnsemble)
                .toList();
        if (listItems.isEmpty()) {
            warnAboutIgnoredDocument(document, findings);
        }
        return listItems.stream().map(item -> rejectListItem(item, findings)).toList();
    }

    private static boolean isNull(YamlNode node) {
        return node instanceof Scalar scalar && scalar.kind() == YamlNode.ScalarKind.NULL;
    }

    private static boolean isEnsemble(Mapping root) {
        String kind = root.scalar("kind").map(Scalar::text).orElse("");
        return root.scalar("apiVersion")
                        .filter(version -> version.text().startsWith(ZooKeeperEnsemble.GROUP + "/"))
                        .isPresent()
                || Suggestion.closest(kind, Set.of(ZooKeeperEnsemble.KIND)).isPresent();
    }

    /** Returns the result for an unusable document, which identifies the ensemble but has no resource. */
    private Result toNameOnlyResult(Mapping root) {
        return new Result(
                readId(root),
                findNameLocation(root),
                Optional.empty(),
                List.of(),
                readNamespace(root).isEmpty());
    }

    /** The items of a list of resources, written as {@code kind: List} or as a YAML list. */
    private static Stream<Mapping> streamListItems(YamlNode root) {
        List<YamlNode> items = List.of();
        if (root instanceof Sequence sequence) {
            items = sequence.items();
        } else if (root instanceof Mapping mapping
                && mapping.scalar("kind")
                        .filter(kind -> kind.text().endsWith("List"))
                        .isPresent()) {
            items = mapping.items("items");
        }
        return items.stream().filter(Mapping.class::isInstance).map(Mapping.class::cast);
    }

    private Result rejectListItem(Mapping item, Findings findings) {
        findings.addViolation(
                item.location(), "", "an ensemble in a list is not supported: write it as a separate document");
        return toNameOnlyResult(item);
    }

    private static void warnAboutIgnoredDocument(YamlDocument document, Findings findings) {
        Optional<YamlNode> root = document.root().filter(node -> !isNull(node));
        if (!document.complete()) {
            findings.addNote(
                    document.location(),
                    "",
                    Violation.IGNORED + "cannot be parsed and does not declare the kind " + ZooKeeperEnsemble.KIND
                            + ": " + document.problems().get(0).message());
        } else if (root.isPresent() && root.get() instanceof Mapping mapping) {
            String kind = mapping.scalar("kind")
                    .map(Scalar::text)
                    .map(text -> "kind " + text + ", not " + ZooKeeperEnsemble.KIND)
                    .orElse("kind is not set");
            findings.addNote(mapping.location(), "", Violation.IGNORED + kind);
        } else {
            root.ifPresent(node -> findings.addNote(
                    node.location(), "", Violation.IGNORED + "not a Kubernetes object, but " + node.describe()));
        }
    }

    private Result readEnsemble(Mapping originalRoot, Findings findings, int violationsBefore) {
        int notesBefore = findings.notes().size();
        Mapping root = DeprecatedFieldNames.replaceNames(originalRoot, findings);
        requireOneOf(root, "apiVersion", API_VERSIONS, findings);
        requireOneOf(root, "kind", List.of(ZooKeeperEnsemble.KIND), findings);
        root.fields().forEach((key, field) -> {
            if (key.equals("status")) {
                findings.addViolation(field.key(), key, "is written by ensembled and not allowed in a file: remove it");
            } else if (!FIELDS.contains(key)) {
                findings.addViolation(field.key(), key, "unknown field" + Suggestion.didYouMean(key, FIELDS, root));
            }
        });
        new MetadataRule(policy, findings).check(root, defaultNamespace);
        checkSpec(root, findings);
        explainInvisibleCharacters(root, "", findings);
        Optional<EnsembleId> id = readId(root);
        Optional<ZooKeeperEnsemble> resource = findings.count() == violationsBefore
                ? id.flatMap(name -> bind(root, name, findings))
                : Optional.empty();
        List<Violation> allNotes = findings.notes();
        return new Result(
                id,
                findNameLocation(root),
                resource,
                allNotes.subList(notesBefore, allNotes.size()),
                readNamespace(root).isEmpty());
    }

    /** Explains violations in values that look right but contain an invisible character. */
    private static void explainInvisibleCharacters(YamlNode node, String path, Findings findings) {
        if (node instanceof Scalar scalar) {
            Characters.describeInvisible(scalar.text())
                    .ifPresent(cause -> findings.addCause(scalar.location(), path, cause));
        } else if (node instanceof Mapping mapping) {
            mapping.fields()
                    .forEach((key, field) -> explainInvisibleCharacters(
                            field.value(), childPath(path, (path.isEmpty() ? "" : ".") + key), findings));
        } else if (node instanceof Sequence list) {
            for (int index = 0; index < list.items().size(); index++) {
                explainInvisibleCharacters(list.items().get(index), childPath(path, "[" + index + "]"), findings);
            }
        }
    }

    /**
     * Appends a segment to a path. The result is truncated to avoid copying a very long key for every value nested
     * under it.
     */
    private static String childPath(String path, String segment) {
        String fullPath = path + segment;
        return fullPath.substring(0, Math.min(fullPath.length(), MAX_PATH_LENGTH));
    }

    /** Requires one of the given values. The error message suggests only the first. */
    private static void requireOneOf(Mapping root, String field, List<String> values, Findings findings) {
        Optional<YamlNode> valueNode = root.find(field);
        if (valueNode.isEmpty() || !(valueNode.get() instanceof Scalar scalar && values.contains(scalar.text()))) {
            findings.addViolation(valueNode.orElse(root).location(), field, "must be " + values.get(0));
        }
    }

    private void checkSpec(Mapping root, Findings findings) {
        Optional<YamlNode> spec = root.find("spec").filter(node -> !isNull(node));
        if (spec.isEmpty()) {
            findings.addViolation(root.location(), "spec", "must be set, with at least version and voters");
            return;
        }
        new SchemaCheck(findings, FieldSuggestions::of).check(spec.get(), schema, "spec");
        if (spec.get() instanceof Mapping mapping) {
            rules.forEach(rule -> rule.check(mapping, findings));
            root.scalar("metadata", "name").ifPresent(name -> new OwnPodsRule(name.text()).check(mapping, findings));
        }
    }

    private Optional<EnsembleId> readId(Mapping root) {
        String namespace = readNamespace(root).orElse(defaultNamespace);
        return root.scalar("metadata", "name").map(name -> new EnsembleId(namespace, name.text()));
    }

    private static Optional<String> readNamespace(Mapping root) {
        return root.scalar("metadata", "namespace").map(Scalar::text);
    }

    private static Location findNameLocation(Mapping root) {
        return root.scalar("metadata", "name").map(Scalar::location).orElse(root.location());
    }

    private Optional<ZooKeeperEnsemble> bind(Mapping root, EnsembleId id, Findings findings) {
        try {
            return Optional.of(ResourceBinding.bind(root, id, mirror));
        } catch (JsonProcessingException e) {
            findings.addViolation(
                    root.location(),
                    "",
                    "cannot be decoded as a " + ZooKeeperEnsemble.KIND + ": " + e.getOriginalMessage());
            return Optional.empty();
        }
    }
}
