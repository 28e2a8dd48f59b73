package io.kadmos.cli;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

import io.kadmos.format.Json;

/** {@code kadmos token}. It works without a cluster. */
@Command(description = "Generate access tokens.", subcommands = {TokenCommand.Create.class,
        CreateSecretsCommand.class}, footer = {"%nExample:", "  kadmos token create shop --prefix carts/"})
final class TokenCommand implements Action {

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT, description = "Print this help.")
    boolean wantsHelp;

    /** The generic message would also name the hidden command. */
    @Override
    public void run(Terminal terminal) {
        throw Failure.usage("a command is required: kadmos token create");
    }

    @Command(name = "create", description = "Print a new token and its entry for the tokens file.", footer = {
            "%nThe token is shown only once. It works as soon as the entry is in every node's tokens file.",
            "%nExamples:", "  kadmos token create shop --prefix carts/ --allow read,write",
            "  kadmos token create operator --allow read,write,delete,admin",
            "  kadmos token create nightly --allow backup"})
    static final class Create implements Action {

        private static final int TOKEN_BYTES = 32;
        private static final Set<String> OF_KEYS = Set.of("read", "write", "delete");
        private static final Set<String> OF_CLUSTER = Set.of("monitor", "backup", "admin");

        @Parameters(arity = "0..1", paramLabel = "NAME", description = "The token's name in logs. Default: client.")
        String name = "client";

        @Option(names = "--prefix", paramLabel = "PREFIX",
                description = "Limit the token to keys with this prefix. Repeatable. Default: all keys.")
        List<String> prefixes = List.of("");

        @Option(names = "--allow", split = ",", paramLabel = "PERMISSION",
                description = "Any of read, write, delete, monitor, backup and admin. Default: read,write,delete.")
        List<String> permissions = List.of("read", "write", "delete");

        @Option(names = "--json", description = "Print the result as JSON.")
        boolean isJson;

        @Override
        public void run(Terminal terminal) {
            check();
            byte[] secret = new byte[TOKEN_BYTES];
            new SecureRandom().nextBytes(secret);
            String token = HexFormat.of().formatHex(secret);
            String hash = HexFormat.of().formatHex(digest("SHA-256", token));
            if (isJson) {
                List<Json> rules = prefixes.stream()
                        .map(prefix -> new Json().put("prefix", prefix).put("allow", permissions)).toList();
                terminal.print(new Json().put("token", token)
                        .put("entry", new Json().put("name", name).put("sha256", hash).put("rules", rules))
                        .toString());
                return;
            }
            terminal.report("Token, to be given to the client: " + token);
            terminal.report("Entry, to be added below \"tokens:\" in the tokens file of every node:");
            terminal.print("  - name: " + quoted(name));
            terminal.print("    sha256: \"" + hash + "\"");
            terminal.print("    rules:");
            for (String prefix : prefixes) {
                terminal.print("      - prefix: " + quoted(prefix));
                terminal.print("        allow: [" + String.join(", ", permissions) + "]");
            }
        }

        private void check() {
            if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
                throw Failure.usage("NAME must be 1 to 64 letters, digits, dots, hyphens and underscores, and start"
                        + " with a letter or digit");
            }
            for (String permission : permissions) {
                if (!OF_KEYS.contains(permission) && !OF_CLUSTER.contains(permission)) {
                    throw Failure.usage("--allow must be read, write, delete, monitor, backup or admin, not \""
                            + permission + "\"");
                }
                if (OF_CLUSTER.contains(permission) && !prefixes.equals(List.of(""))) {
                    throw Failure.usage(permission + " covers the whole cluster, so it must not be combined with"
                            + " --prefix");
                }
            }
        }

        private static String quoted(String text) {
            return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
        }
    }

    /** The hash of a text in UTF-8. */
    static byte[] digest(String algorithm, String text) {
        try {
            return MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has " + algorithm, e);
        }
    }
}
