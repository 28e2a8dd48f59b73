package io.kadmos.cli.access;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.format.Digests;
import io.kadmos.format.Json;

/** The rules of a new token, for {@code token create} and {@code token add}. */
final class TokenOptions {

    private static final int TOKEN_BYTES = 32;
    private static final Set<String> OF_KEYS = Set.of("read", "write", "delete");
    private static final Set<String> OF_CLUSTER = Set.of("monitor", "backup", "admin");

    @Option(names = "--prefix", paramLabel = "PREFIX",
            description = "Limit the token to keys with this prefix. Repeatable.")
    List<String> prefixes = new ArrayList<>();

    @Option(names = "--all-keys", description = "Instead of --prefix, let the token access every key.")
    boolean isForAllKeys;

    @Option(names = "--allow", split = ",", paramLabel = "PERMISSION", description = "For all prefixes, any of read,"
            + " write, delete, monitor, backup and admin. Default: read,write,delete.")
    List<String> permissions = List.of("read", "write", "delete");

    @Option(names = "--rule", paramLabel = "PREFIX=PERMISSIONS", description = "Instead of --prefix and --allow, give a"
            + " prefix its own permissions, as in carts/=read,write. Repeatable.")
    List<String> ownRules = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    CommandSpec command = CommandSpec.create();

    /**
     * A new {@code token}, and its {@code entry}.
     *
     * @throws Failure if an option is invalid
     */
    Json generate(String name) {
        checkName(name);
        byte[] secret = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(secret);
        String token = HexFormat.of().formatHex(secret);
        return new Json().put("token", token).put("entry", new Json().put("name", name)
                .put("sha256", HexFormat.of().formatHex(Digests.of("SHA-256", token))).put("rules", rules()));
    }

    List<Json> rules() {
        if (isForAllKeys && !(prefixes.isEmpty() && ownRules.isEmpty())) {
            throw Failure.usage("--all-keys must not be combined with --prefix or --rule");
        }
        if (ownRules.isEmpty()) {
            checkPrefixes();
            return (prefixes.isEmpty() ? List.of("") : prefixes).stream()
                    .map(each -> rule("--allow", each, permissions))
                    .toList();
        }
        if (!prefixes.isEmpty() || !allowOptions().isEmpty()) {
            throw Failure.usage("--rule must not be combined with --prefix or --allow");
        }
        return ownRules.stream().map(TokenOptions::parseRule).toList();
    }

    /** Rejects options that would grant more than they appear to. An admin can give itself all keys anyway. */
    private void checkPrefixes() {
        if (prefixes.contains("")) {
            throw Failure.usage("--prefix must not be empty; for access to all keys, use --all-keys");
        }
        if (prefixes.isEmpty() && !isForAllKeys && !permissions.contains("admin")
                && permissions.stream().anyMatch(OF_KEYS::contains)) {
            throw Failure.usage("the keys of the token must be given with --prefix, --rule or --all-keys");
        }
        if (prefixes.size() > 1 && Set.copyOf(allowOptions()).size() > 1) {
            throw Failure.usage("--allow must be given once, because it applies to every --prefix; to give each prefix"
                    + " its own permissions, use --rule carts/=read,write --rule products/=read");
        }
    }

    /** Prints the resulting rules, and warns of options that probably mean something else than intended. */
    void explain(Terminal terminal) {
        if (rules().stream().anyMatch(rule -> rule.text("prefix").contains(","))) {
            terminal.warn("a comma in " + (ownRules.isEmpty() ? "--prefix" : "--rule")
                    + " is part of the prefix; repeat the option for several prefixes");
        }
        rules().stream().map(rule -> rule.text("prefix")).distinct().forEach(prefix -> explain(prefix, terminal));
    }

    /** Rules add up, so a prefix also has the permissions for keys of every shorter prefix with which it begins. */
    private void explain(String prefix, Terminal terminal) {
        List<String> own = permissionsOf(prefix::equals);
        List<String> inherited = permissionsOf(prefix::startsWith).stream()
                .filter(each -> OF_KEYS.contains(each) && !own.contains(each)).toList();
        String keys = prefix.isEmpty() ? "all keys" : "the prefix \"" + prefix + "\"";
        if (!inherited.isEmpty()) {
            terminal.warn("rules add up, so " + keys + " also gets " + String.join(",", inherited) + " from a shorter"
                    + " prefix; to allow less for some keys, use prefixes that do not overlap");
        }
        terminal.report("Allows " + String.join(",", Stream.concat(own.stream(), inherited.stream()).toList())
                + " for " + keys);
    }

    private List<String> permissionsOf(Predicate<String> prefix) {
        return rules().stream().filter(rule -> prefix.test(rule.text("prefix")))
                .flatMap(rule -> rule.list("allow", String.class).stream()).distinct().toList();
    }

    private List<String> allowOptions() {
        return command.findOption("--allow").originalStringValues();
    }

    /** A variable that is not set must not grant all keys, so only permissions for the cluster may lack a prefix. */
    private static Json parseRule(String text) {
        int end = text.lastIndexOf('=');
        List<String> allowed = List.of(text.substring(end + 1).split(",", -1));
        if (end == 0 || (end < 0 && !OF_CLUSTER.containsAll(allowed))) {
            throw Failure.usage("--rule must have a prefix and its permissions, such as carts/=read,write, not \""
                    + text + "\"; for access to all keys, use --all-keys");
        }
        return rule("--rule", text.substring(0, Math.max(0, end)), allowed);
    }

    private static Json rule(String option, String prefix, List<String> allowed) {
        allowed.forEach(permission -> checkPermission(option, prefix, permission));
        return new Json().put("prefix", prefix).put("allow", allowed);
    }

    static void checkName(String name) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw Failure.usage("NAME must be 1 to 64 letters, digits, dots, hyphens and underscores, and start with a"
                    + " letter or digit");
        }
    }

    private static void checkPermission(String option, String prefix, String permission) {
        if (!OF_KEYS.contains(permission) && !OF_CLUSTER.contains(permission)) {
            throw Failure.usage(
                    option + " must be read, write, delete, monitor, backup or admin, not \"" + permission + "\"");
        }
        if (OF_CLUSTER.contains(permission) && !prefix.isEmpty()) {
            throw Failure.usage(permission + " covers the whole cluster, so it must not be combined with "
                    + (option.equals("--rule") ? "a prefix; write --rule " + permission : "--prefix"));
        }
    }
}
