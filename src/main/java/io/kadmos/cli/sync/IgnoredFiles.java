package io.kadmos.cli.sync;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Request;

/** Asks git which files of a source it ignores. Such files, like {@code .env}, often hold secrets. */
record IgnoredFiles(Path directory, Terminal terminal) {

    /** A hook gets some of these variables, which would point git at another repository, or make it fail. */
    private static final Pattern DISTURBING = Pattern.compile("GIT_(DIR|WORK_TREE|INDEX_FILE|[A-Z]+_PATHSPECS)");

    /** The scanned names that git ignores. Each submodule has its own rules. */
    List<String> in(DirectoryScan scan) throws IOException {
        Set<String> workTrees = new HashSet<>(scan.repositories());
        if (!workTrees.contains("") && isContentOfWorkTree()) {
            workTrees.add("");
        }
        Set<String> ignored = new HashSet<>();
        for (String folder : workTrees) {
            git(folder, "", "ls-files", "-z", "--others", "--ignored", "--exclude-standard").ifPresent(
                    names -> Stream.of(names.split("\0")).forEach(name -> ignored.add(folder + name)));
        }
        return scan.state().items().keySet().stream().filter(name -> ignored.contains(name)
                || Names.foldersAbove(name).anyMatch(folder -> ignored.contains(folder + "/"))).toList();
    }

    /** Whether the directory is inside a work tree, and is not itself ignored, as the output of a build is. */
    private boolean isContentOfWorkTree() throws IOException {
        Path root = directory.toRealPath();
        String name = root.toUri().getPath().replaceFirst("(?s).*/([^/]+)/?", "$1");
        return Stream.iterate(root.getParent(), Objects::nonNull, Path::getParent)
                .anyMatch(folder -> Files.exists(folder.resolve(".git")))
                && git("", "../" + name + "\0", "check-ignore", "-z", "--stdin", "--no-index").filter(String::isEmpty)
                        .isPresent();
    }

    /** Returns the output; empty if git is not installed, or has failed. */
    private Optional<String> git(String folder, String input, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(
                Stream.of("git", "-C", directory + File.separator + folder, "-c", "core.fsmonitor="),
                Stream.of(arguments)).toList());
        builder.environment().keySet().removeIf(DISTURBING.asMatchPredicate());
        Process git;
        try {
            git = builder.start();
        } catch (IOException _) { // this machine has no git
            return Optional.empty();
        }
        CompletableFuture<String> errors = CompletableFuture.supplyAsync(() -> text(git.getErrorStream()));
        try (OutputStream out = git.getOutputStream()) {
            out.write(Request.utf8(input));
        } catch (IOException _) { // git has ended early, and its exit code tells why
        }
        String output = text(git.getInputStream());
        if (git.onExit().join().exitValue() > (input.isEmpty() ? 0 : 1)) { // check-ignore exits with 1 for "no"
            terminal.warn("git has failed, so the files that it ignores are copied too: "
                    + errors.join().lines().findFirst().orElse("exit code " + git.exitValue()));
            return Optional.empty();
        }
        return Optional.of(output);
    }

    private static String text(InputStream pipe) {
        try (pipe) {
            return new String(pipe.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
