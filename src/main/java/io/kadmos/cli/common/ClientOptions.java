package io.kadmos.cli.common;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import io.kadmos.client.internal.Environment;
import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.OptionNames;
import io.kadmos.client.internal.Tls;
import io.kadmos.client.internal.TlsFiles;
import io.kadmos.client.internal.TokenFile;

/** The options of every command that sends requests. An option takes precedence over its environment variable. */
public final class ClientOptions {

    public static final OptionNames NAMES = new OptionNames("--url", "--token-file or KADMOS_TOKEN",
            "--ca-file and --cert-file");

    private static final int DEFAULT_RETRY_SECONDS = 30;
    private static final int MAX_RETRY_SECONDS = 600;
    private static final Duration FOREVER = Duration.ofDays(100 * 365);

    @Option(names = "--url", paramLabel = "URLS", description = "Nodes to try in order, separated by commas. Default:"
            + " KADMOS_URL, or " + Environment.DEFAULT_URL + ".")
    @Nullable String urls;

    @Option(names = "--token-file", paramLabel = "FILE",
            description = "A file with the token. Default: the token in KADMOS_TOKEN, or else KADMOS_TOKEN_FILE.")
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
    @Nullable String retryFor;

    @Option(names = "--json", description = "Print the result as JSON, one object per line.")
    public boolean isJson;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    /**
     * The client for these options.
     *
     * @throws Failure if an option is invalid
     */
    public Nodes connect(Terminal terminal) {
        return connect(terminal, retryTime());
    }

    /** Like {@link #connect}, for a command that never writes, and so also accepts {@code --retry-for forever}. */
    public Nodes connectForReading(Terminal terminal) {
        return connect(terminal, "forever".equals(retryFor) ? FOREVER : retryTime());
    }

    /** Like {@link #connectForReading}, but without {@code --retry-for}, no outage ends the command. */
    public Nodes connectUntilInterrupted(Terminal terminal) {
        return retryFor == null ? connect(terminal, FOREVER).retryingRefusals() : connectForReading(terminal);
    }

    /** Nodes recognize the retry of a write for ten minutes. */
    private Duration retryTime() {
        int seconds;
        try {
            seconds = retryFor == null ? DEFAULT_RETRY_SECONDS : Integer.parseInt(retryFor);
        } catch (NumberFormatException _) {
            seconds = -1;
        }
        if (seconds < 0 || seconds > MAX_RETRY_SECONDS) {
            throw Failure
                    .usage("--retry-for must be between 0 and 600 seconds, without a unit, or forever for watch and"
                            + " sync --follow, not " + retryFor);
        }
        return Duration.ofSeconds(seconds);
    }

    private Nodes connect(Terminal terminal, Duration retryTime) {
        Environment environment = new Environment(terminal::variable, NAMES);
        List<String> addresses = environment.urls(urls);
        Tls tls = environment.tls(caFile, certFile, keyFile);
        Stream.of(environment.tokenFile(tokenFile), tls.caFile(), tls.certFile(), tls.keyFile())
                .filter(Objects::nonNull).forEach(Arguments::requireUsable);
        Exchanges exchanges = Tls.isUsedBy(addresses)
                ? new Exchanges(new TlsFiles(tls, terminal::warn), tokens(environment), NAMES)
                : new Exchanges(Tls.unused(), tokens(environment), NAMES);
        terminal.atEnd(exchanges::close);
        Nodes nodes = new Nodes(addresses, exchanges, retryTime, terminal::warn);
        return retryFor == null ? nodes : nodes.retryingRefusals();
    }

    /** Whether a credential is read from standard input, which leaves nothing for another reader. */
    public boolean consumesInput(Terminal terminal) {
        Environment environment = new Environment(terminal::variable, NAMES);
        Tls tls = environment.tls(caFile, certFile, keyFile);
        return Stream.of(environment.tokenFile(tokenFile), tls.caFile(), tls.certFile(), tls.keyFile())
                .anyMatch(file -> file != null && terminal.isInput(file)
                        && (file.startsWith("/dev/stdin") || !Files.isRegularFile(file)));
    }

    private Supplier<Optional<String>> tokens(Environment environment) {
        Path path = environment.tokenFile(tokenFile);
        if (path == null) {
            Optional<String> token = environment.token();
            return () -> token;
        }
        TokenFile file = new TokenFile(path);
        return () -> Optional.of(file.get());
    }
}
