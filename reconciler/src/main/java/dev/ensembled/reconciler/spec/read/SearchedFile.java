package dev.ensembled.reconciler.spec.read;

import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.spec.yaml.YamlDocument;
import dev.ensembled.reconciler.spec.yaml.YamlNode;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import dev.ensembled.reconciler.spec.yaml.YamlText;
import dev.ensembled.reconciler.spec.yaml.YamlText.Chunk;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file of any name and kind, indexed for the search for {@link Leftover}s. It is parsed only once, because a commit
 * may remove thousands of ensembles.
 *
 * @param path the path of the file
 * @param sections the parts of the file that mention our kind
 * @param opaque whether the file may have unreadable content
 */
public record SearchedFile(String path, List<Section> sections, boolean opaque) {
    private static final Pattern TEMPLATED = Pattern.compile("\\{\\{|\\$\\{|\\$\\(|<%|ENC\\[");
    private static final Pattern ENCRYPTED_KIND = Pattern.compile("kind[\"']?\\s{0,8}:\\s{0,8}[\"']?ENC\\[");
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9-]+");
    private static final String LFS = "version https://git-lfs.github.com/spec/";

    /**
     * A document that mentions our kind.
     *
     * @param whole the whole document
     * @param comments the document's comments, if they mention our kind
     * @param defined the name of the ensemble that the document defines, or "" for a CRD. In such a document, only the
     *     comments can refer to a different ensemble
     */
    record Section(Mention whole, Optional<Mention> comments, Optional<String> defined) {
        OptionalInt lineAbout(String name) {
            Optional<Mention> about =
                    defined.filter(other -> !other.equals(name)).isPresent() ? comments : Optional.of(whole);
            return about.filter(mention -> mention.mayBe(name)).stream()
                    .mapToInt(Mention::line)
                    .findFirst();
        }
    }

    /**
     * A text that mentions our kind: the line of the mention, the text's words, and whether it is templated or
     * encrypted.
     */
    record Mention(int line, Set<String> words, boolean templated) {
        static Optional<Mention> in(String text, int linesBefore) {
            OptionalInt at = KindDetector.mention(text);
            if (at.isEmpty()) {
                return Optional.empty();
            }
            long breaks = text.substring(0, at.getAsInt())
                    .chars()
                    .filter(character -> character == '\n')
                    .count();
            return Optional.of(new Mention(
                    linesBefore + 1 + (int) breaks,
                    wordsOf(text),
                    TEMPLATED.matcher(text).find()));
        }

        boolean mayBe(String name) {
            return templated || words.containsAll(wordsOf(name));
        }
    }

    /** Reads a file in any encoding. */
    public static SearchedFile of(String path, byte[] content) {
        Optional<String> decoded = SourceFile.decoded(content);
        String text = decoded.orElseGet(() -> SourceFile.readablePart(content));
        return new SearchedFile(
                path,
                YamlText.split(text).stream()
                        .flatMap(chunk -> section(chunk).stream())
                        .toList(),
                decoded.isEmpty()
                        || text.startsWith(LFS)
                        || ENCRYPTED_KIND.matcher(text).find());
    }

    /** The first line that may refer to the ensemble with this name. */
    OptionalInt lineAbout(String name) {
        return sections.stream()
                .map(section -> section.lineAbout(name))
                .filter(OptionalInt::isPresent)
                .findFirst()
                .orElse(OptionalInt.empty());
    }

    private static Optional<Section> section(Chunk chunk) {
        return Mention.in(chunk.text(), chunk.linesBefore())
                .map(whole -> new Section(
                        whole, Mention.in(comments(chunk.text()), chunk.linesBefore()), defined(chunk.documents())));
    }

    /** The name of the ensemble that a chunk defines, or "" for a CRD; empty for anything else and for invalid YAML. */
    private static Optional<String> defined(List<YamlDocument> documents) {
        return documents.stream()
                .filter(document -> documents.size() == 1 && document.problems().isEmpty())
                .flatMap(document -> document.root().stream())
                .flatMap(root -> defined(root).stream())
                .findFirst();
    }

    private static Optional<String> defined(YamlNode root) {
        if (!(root instanceof Mapping mapping)) {
            return Optional.empty();
        }
        String kind = mapping.string("kind").map(Scalar::text).orElse("");
        if (kind.equals("CustomResourceDefinition")) {
            return Optional.of("");
        }
        return mapping.string("metadata", "name")
                .map(Scalar::text)
                .filter(name -> kind.equals(ZooKeeperEnsemble.KIND)
                        && !TEMPLATED.matcher(name).find());
    }

    /** Blanks all lines except comments, which preserves line numbers. */
    private static String comments(String text) {
        return Arrays.stream(text.split("\n", -1))
                .map(line -> line.stripLeading().startsWith("#") ? line : "")
                .collect(Collectors.joining("\n"));
    }

    private static Set<String> wordsOf(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }
}
