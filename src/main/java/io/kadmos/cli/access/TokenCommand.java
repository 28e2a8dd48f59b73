package io.kadmos.cli.access;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.format.Json;
import io.kadmos.format.Quantities;
import io.kadmos.format.Timestamps;

/** {@code kadmos token}. Only {@code create} works without a cluster. */
@Command(description = "Add, list and revoke access tokens.", subcommands = {TokenCommand.Add.class,
        TokenCommand.ListAll.class, TokenCommand.Revoke.class, TokenCommand.Create.class, CreateSecretsCommand.class},
        footer = {"%nExample:", "  kadmos token add shop --prefix carts/"})
public final class TokenCommand implements CliAction {

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    /** The generic message would also name the hidden command. */
    @Override
    public void run(Terminal terminal) {
        throw Failure.usage("a command is required: kadmos token create, add, list or revoke");
    }

    @Command(name = "add", description = "Store a new token in the cluster, and print it.", footer = {
            "%nThe token is shown only once. It works on every node when the command has succeeded.", "%nExamples:",
            "  kadmos token add shop --rule carts/=read,write --rule products/=read",
            "  kadmos token add nightly --allow backup --expires 90d"})
    static final class Add implements CliAction {

        private static final Duration MAX_LIFETIME = Duration.ofDays(36_500);

        @Parameters(paramLabel = "NAME", description = "The token's name, for logs and for its revocation.")
        String name = "";

        @Mixin
        TokenOptions rules = new TokenOptions();

        @Option(names = "--expires", paramLabel = "WHEN",
                description = "A duration such as 90d, a time, or a date such as 2027-06-30, which means its start in"
                        + " UTC. Default: never.")
        @Nullable String expires;

        @Mixin
        ClientOptions options = new ClientOptions();

        @Override
        public void run(Terminal terminal) {
            Json generated = rules.generate(name);
            Json entry = generated.object("entry").put("expires", expires == null ? null : expiry(expires).toString());
            String result = options.isJson ? generated.toString() : generated.text("token");
            rules.explain(terminal);
            try {
                new AccessRequests(options.connect(terminal)).putToken(entry).list("warnings", String.class)
                        .forEach(each -> terminal.warn(each.replaceFirst("^line 1: ", "")));
            } catch (ClientFailure failure) {
                if (failure.isOutcomeUnknown()) {
                    terminal.print(result);
                    terminal.warn("the token may have been stored; check with: kadmos token list");
                }
                throw failure;
            }
            terminal.print(result);
        }

        private static Instant expiry(String text) {
            return Quantities.duration(text).filter(time -> time.compareTo(MAX_LIFETIME) <= 0)
                    .map(Instant.now().truncatedTo(ChronoUnit.SECONDS)::plus).or(() -> Timestamps.parseTimeOrDate(text))
                    .orElseThrow(() -> Failure.usage("--expires must be a duration of at most 100 years such as 90d, a"
                            + " date such as 2027-06-30, or a time such as 2027-06-30T12:00:00Z, not \"" + text
                            + "\""));
        }
    }

    @Command(name = "list", description = "List the tokens in the cluster and in the file of the node that responds.",
            footer = {"%nWith --json, the result also has the hashes and the revocations.", "%nExample:",
                    "  kadmos token list"})
    static final class ListAll implements CliAction {

        @Mixin
        ClientOptions options = new ClientOptions();

        @Override
        public void run(Terminal terminal) {
            Json all = new AccessRequests(options.connect(terminal)).listTokens();
            if (options.isJson) {
                terminal.print(all.toString());
            } else {
                terminal.printTable(Stream.concat(Stream.of(List.of("NAME", "SOURCE", "CREATOR", "EXPIRES", "ALLOWS")),
                        all.list("tokens", Json.class).stream().map(ListAll::row)).toList());
            }
        }

        private static List<String> row(Json token) {
            String rules = token.list("rules", Json.class).stream()
                    .map(rule -> String.join(",", rule.list("allow", String.class))
                            + (rule.text("prefix").isEmpty() ? "" : " for " + rule.text("prefix")))
                    .collect(Collectors.joining("; "));
            return List.of(token.text("name"), token.text("source"),
                    token.has("createdBy") ? Terminal.escape(token.text("createdBy")) : "-",
                    token.has("expires") ? token.text("expires") : "never", rules);
        }
    }

    @Command(name = "revoke", description = "Revoke a token on all nodes, even if it is in a tokens file.", footer = {
            "%nThis cannot be undone. If the command fails, repeat it.", "%nExample:", "  kadmos token revoke shop"})
    static final class Revoke implements CliAction {

        @Parameters(paramLabel = "NAME", description = "The token's name, or its SHA-256 hash.")
        String name = "";

        @Mixin
        ClientOptions options = new ClientOptions();

        @Override
        public void run(Terminal terminal) {
            TokenOptions.checkName(name);
            AccessRequests cluster = new AccessRequests(options.connect(terminal));
            Json listing = cluster.listTokens();
            Json result = revoke(cluster, listing);
            if (hashes(listing).containsAll(hashes(result))) {
                terminal.warn("this token was already revoked; if the file of another node has a newer token with its"
                        + " name, revoke that token by its hash");
            }
            Optional<String> known = result.list("revoked", Json.class).stream().filter(each -> each.has("name"))
                    .map(each -> each.text("name")).findFirst();
            if (known.isEmpty()) {
                terminal.warn("the node knows no name for this hash, so check that the hash is the right one");
            }
            terminal.print(options.isJson ? result.toString() : "Revoked " + known.orElse(name) + " on all nodes");
        }

        /**
         * Revokes by hash, so that a delayed copy cannot revoke a later token with the same name. Without a valid
         * token, it repeats one revocation, which completes the others too. Returns all revocations of the name.
         */
        private Json revoke(AccessRequests cluster, Json listing) {
            List<Json> earlier = named(listing, "revoked");
            List<Json> valid = named(listing, "tokens");
            if (valid.isEmpty() && earlier.isEmpty()) {
                return cluster.revoke(name);
            }
            Stream<Json> revoked = (valid.isEmpty() ? earlier.subList(0, 1) : valid).stream()
                    .flatMap(each -> cluster.revoke(each.text("sha256")).list("revoked", Json.class).stream());
            return new Json().put("revoked", Stream.concat(revoked, earlier.stream().skip(valid.isEmpty() ? 1 : 0))
                    .sorted(Comparator.comparing(each -> each.text("sha256"))).toList());
        }

        private List<Json> named(Json listing, String list) {
            return listing.list(list, Json.class).stream().filter(each -> each.text("name").equals(name)).toList();
        }

        private static List<String> hashes(Json response) {
            return response.list("revoked", Json.class).stream().map(each -> each.text("sha256")).toList();
        }
    }

    @Command(name = "create", description = "Print a new token and its entry for the tokens file.", footer = {
            "%nThe token is shown only once. It works as soon as the entry is in every node's tokens file.",
            "%nExamples:", "  kadmos token create shop --prefix carts/ --allow read,write",
            "  kadmos token create operator --allow read,write,delete,admin",
            "  kadmos token create nightly --allow backup"})
    static final class Create implements CliAction {

        @Parameters(arity = "0..1", paramLabel = "NAME", description = "The token's name in logs. Default: client.")
        String name = "client";

        @Mixin
        TokenOptions rules = new TokenOptions();

        @Option(names = "--json", description = "Print the result as JSON.")
        boolean isJson;

        @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
        boolean wantsHelp;

        @Override
        public void run(Terminal terminal) {
            Json generated = rules.generate(name);
            if (isJson) {
                rules.explain(terminal);
                terminal.print(generated.toString());
                return;
            }
            terminal.report("Token, to be given to the client: " + generated.text("token"));
            rules.explain(terminal);
            terminal.report("Entry, to be added below \"tokens:\" in the tokens file of every node:");
            terminal.print("  - name: " + quoted(name));
            terminal.print("    sha256: \"" + generated.object("entry").text("sha256") + "\"");
            terminal.print("    rules:");
            for (Json rule : rules.rules()) {
                terminal.print("      - prefix: " + quoted(rule.text("prefix")));
                terminal.print("        allow: [" + String.join(", ", rule.list("allow", String.class)) + "]");
            }
        }

        private static String quoted(String text) {
            return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
        }
    }
}
