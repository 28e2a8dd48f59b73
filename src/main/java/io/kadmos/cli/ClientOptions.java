package io.kadmos.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.OptionNames;

/** The options of every command that sends requests. An option takes precedence over its environment variable. */
final class ClientOptions {

    static final OptionNames NAMES = new OptionNames("--url", "--token-file or KADMOS_TOKEN",
            "--ca-file and --cert-file");

    private static final String DEFAULT_URL = "http://localhost:8080";
    private static final int MAX_TOKEN_FILE_BYTES = 64 << 10;
    private static final int DEFAULT_RETRY_SECONDS = 30;

    @Option(names = "--url", paramLabel = "URLS", description = "Nodes to try in order, separated by commas. Default:"
            + " KADMOS_URL, or " + DEFAULT_URL + ".")
    @Nullable String urls;

    @Option(names = "--token-file", paramLabel = "FILE",
            description = "A file that contains the token. Default: the token in KADMOS_TOKEN.")
    @Nullable Path tokenFile;

    @Option(names = "--ca-file", paramLabel = "FILE",
            description = "PEM certificates to trust instead of the system's. Default: KADMOS_CA_FILE.")
    @Nullable Path caFile;

    @Option(names = "--cert-file", paramLabel = "FILE",
            description = "A PEM client certificate. Default: KADMOS_CERT_FILE.")
    @Nullable Path certFile;

    @Option(names = "--key-file", paramLabel = "FILE",
            description = "The certificate's unencrypted PEM private key. Default: KADMOS_KEY_FILE.")
    @Nullable Path keyFile;

    @Option(names = "--retry-for", paramLabel = "SECONDS",
            description = "How long to retry after a temporary failure, at most 600. Default: 30, but not at all if"
                    + " every node refuses the first connection.")
    @Nullable Integer retryFor;

    @Option(names = "--json", description = "Print the result as JSON, one object per line.")
    boolean isJson;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    /** The client for these options. @throws Failure if an option is invalid */
    Nodes connect(Terminal terminal) {
        int retrySeconds = retryFor == null ? DEFAULT_RETRY_SECONDS : retryFor;
        // Nodes recognize the retry of a write for ten minutes.
        if (retrySeconds < 0 || Duration.ofSeconds(retrySeconds).compareTo(Duration.ofMinutes(10)) > 0) {
            throw Failure.usage("--retry-for must be between 0 and 600 seconds, not " + retrySeconds);
        }
        String all = Optional.ofNullable(urls).or(() -> terminal.variable("KADMOS_URL")).orElse(DEFAULT_URL);
        List<String> addresses = Stream.of(all.split(",")).map(String::strip).filter(url -> !url.isEmpty())
                .map(url -> Nodes.checked(url, NAMES)).toList();
        if (addresses.isEmpty()) {
            throw Failure.usage("--url must name at least one node");
        }
        Tls tls = new Tls(file(caFile, "KADMOS_CA_FILE", terminal), file(certFile, "KADMOS_CERT_FILE", terminal),
                file(keyFile, "KADMOS_KEY_FILE", terminal));
        boolean needsTls = addresses.stream().anyMatch(url -> url.toLowerCase(Locale.ROOT).startsWith("https:"));
        Exchanges exchanges = new Exchanges(needsTls ? tls.context() : Tls.unused(), tokens(terminal), NAMES);
        terminal.atEnd(exchanges::close);
        Nodes nodes = new Nodes(addresses, exchanges, Duration.ofSeconds(retrySeconds), terminal::warn);
        return retryFor == null ? nodes : nodes.retryingRefusals();
    }

    /** Whether a credential is read from standard input, which leaves nothing for another reader. */
    boolean consumesInput(Terminal terminal) {
        return Stream.of(tokenFile, file(caFile, "KADMOS_CA_FILE", terminal),
                file(certFile, "KADMOS_CERT_FILE", terminal), file(keyFile, "KADMOS_KEY_FILE", terminal))
                .anyMatch(file -> file != null && terminal.isInput(file)
                        && (file.startsWith("/dev/stdin") || !Files.isRegularFile(file)));
    }

    private static @Nullable Path file(@Nullable Path option, String variable, Terminal terminal) {
        return option != null ? option : terminal.variable(variable).map(Path::of).orElse(null);
    }

    /** Reads a file again for each request, because Kubernetes replaces a pod's token. A pipe can be read only once. */
    private Supplier<Optional<String>> tokens(Terminal terminal) {
        AtomicReference<Optional<String>> latest = new AtomicReference<>(Optional.ofNullable(token(terminal)));
        boolean isReread = tokenFile != null && Files.isRegularFile(tokenFile) && !tokenFile.startsWith("/dev/stdin");
        return () -> {
            try {
                if (isReread) {
                    latest.set(Optional.ofNullable(token(terminal)));
                }
            } catch (Failure _) { // the file is being replaced or was removed; the node decides about the last token
            }
            return Objects.requireNonNull(latest.get());
        };
    }

    private @Nullable String token(Terminal terminal) {
        String token = tokenFile == null ? terminal.variable("KADMOS_TOKEN").orElse(null) : read(tokenFile);
        if (token != null && !token.matches("[!-~]+")) {
            throw Failure.usage((tokenFile == null ? "KADMOS_TOKEN" : tokenFile)
                    + " must contain only the token: one line of visible ASCII characters");
        }
        return token;
    }

    /** Accepts a byte order mark, UTF-16 and surrounding white space, which editors and shells add. */
    private static String read(Path file) {
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_TOKEN_FILE_BYTES);
            boolean isUtf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
            return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .replace("\uFEFF", "").strip();
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        }
    }
}
