package dev.ensembled.cli;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * Implements kubectl's completion protocol for plugins: prints the candidates for the last word, followed by a
 * directive. Failures print no candidates, because a shell cannot display an error during completion.
 */
@Command(name = "complete", hidden = true, header = "Print the candidates for the last word of a command line.")
public final class CompleteCommand implements Callable<Integer> {
    /** The label of parameters that take ensemble names. */
    static final String NAME = "NAME";

    /** The directive that lets the shell fall back to file names if there are no candidates. */
    private static final String FILES = ":0";

    /** The directive that disables file name completion. */
    private static final String NO_FILES = ":4";

    /** Replaces the last word, which may be empty, during parsing. No option accepts it as a value. */
    private static final String PLACEHOLDER = "placeholder";

    @Parameters(arity = "0..*", paramLabel = "WORD", description = "The words after the program name.")
    private List<String> words = List.of();

    @Spec
    private CommandSpec command;

    @Override
    public Integer call() {
        PrintWriter out = command.commandLine().getOut();
        boolean files = false;
        if (!words.isEmpty()) {
            List<String> before = words.subList(0, words.size() - 1);
            String word = words.get(words.size() - 1);
            // Parse first, because picocli's own completion overwrites the same parameters with other words.
            Optional<CommandSpec> parsed = parsed(before);
            files = parsed.filter(CompleteCommand::endsInPath).isPresent();
            List<String> names = parsed.map(CompleteCommand::names).orElse(List.of());
            Stream.concat(
                            staticCandidates(before, word).stream(),
                            names.stream().filter(name -> name.startsWith(word)))
                    .distinct()
                    .sorted()
                    .forEach(out::println);
        }
        out.println(files ? FILES : NO_FILES);
        out.flush();
        return 0;
    }

    /** Returns picocli's candidates: commands, option values, and options if the word begins with a dash. */
    private List<String> staticCandidates(List<String> before, String word) {
        List<String> all = new ArrayList<>(before);
        all.add(word);
        List<CharSequence> endings = new ArrayList<>();
        AutoComplete.complete(command.root(), all.toArray(String[]::new), before.size(), word.length(), 0, endings);
        return endings.stream()
                .map(ending -> word + ending)
                .filter(candidate -> word.startsWith("-") || !candidate.startsWith("-"))
                .toList();
    }

    /** Parses the words with the placeholder appended, and returns the subcommand; empty if the words are invalid. */
    private Optional<CommandSpec> parsed(List<String> before) {
        List<String> all = new ArrayList<>(before);
        all.add(PLACEHOLDER);
        try {
            CommandLine root = command.root().commandLine();
            return Optional.ofNullable(
                            root.parseArgs(all.toArray(String[]::new)).subcommand())
                    .map(ParseResult::commandSpec);
        } catch (MissingParameterException e) {
            return Optional.of(e.getCommandLine().getCommandSpec());
        } catch (ParameterException e) {
            return Optional.empty();
        }
    }

    /** Whether the last word is a file path. */
    private static boolean endsInPath(CommandSpec parsed) {
        return parsed.args().stream()
                .filter(CompleteCommand::hasPlaceholder)
                .anyMatch(parameter -> parameter.type() == Path.class
                        || List.of(parameter.auxiliaryTypes()).contains(Path.class));
    }

    /**
     * Returns the ensemble names if the last word is an ensemble name. The user is waiting, so a slow cluster yields no
     * names.
     */
    private static List<String> names(CommandSpec parsed) {
        boolean named = parsed.positionalParameters().stream()
                .anyMatch(parameter -> parameter.paramLabel().equals(NAME) && hasPlaceholder(parameter));
        if (!named || !(parsed.userObject() instanceof TargetCommand target)) {
            return List.of();
        }
        try {
            return CompletableFuture.supplyAsync(target::names)
                    .get(Integer.getInteger("ensembled.completion.seconds", 5), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static boolean hasPlaceholder(ArgSpec parameter) {
        return parameter.stringValues().contains(PLACEHOLDER);
    }
}
