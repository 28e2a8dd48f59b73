package io.kadmos.cli.backup;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import io.kadmos.cli.access.AccessRequests;
import io.kadmos.cli.access.PolicyCommand;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** The options of {@code kadmos restore} that bring back a backup's tokens and policies, through the usual routes. */
final class AccessRestore {

    /** Each change takes more than three seconds. */
    private static final int MAX_CONCURRENT_CHANGES = 8;

    @Option(names = "--tokens", description = "Also restore the stored tokens and the revocations.")
    boolean restoresTokens;

    @Option(names = "--policies", description = "Also restore the stored policies.")
    boolean restoresPolicies;

    @Mixin
    PolicyCommand.Consent consent = new PolicyCommand.Consent();

    void checkOptions() {
        if ((consent.prunes || consent.replacesFiles) && !restoresPolicies) {
            throw Failure.usage("--prune and --replace-files must be combined with --policies");
        }
    }

    /** Applies what was requested from the field {@code access} of a backup's header, and warns of the rest. */
    void run(Json backup, AccessRequests cluster, Terminal terminal) {
        if (isSelected("policies", restoresPolicies, backup.has("policies"), terminal)) {
            cluster.send(consent.toApply(Request.utf8(backup.text("policies"))), "prefixes");
            terminal.report("Restored the policies.");
        }
        if (isSelected("tokens", restoresTokens, hasTokens(backup), terminal)) {
            restoreTokens(backup, cluster, terminal);
        }
    }

    /** Prints the warnings of {@link #run} that do not depend on the cluster. */
    void preview(Json backup, Terminal terminal) {
        var _ = isSelected("policies", restoresPolicies, backup.has("policies"), terminal);
        if (isSelected("tokens", restoresTokens, hasTokens(backup), terminal)) {
            backup.list("tokens", Json.class).forEach(token -> obstacle(token, Set.of(), Set.of()).ifPresent(
                    reason -> terminal.warn("would skip the token " + token.text("name") + ", because " + reason)));
        }
    }

    private static boolean hasTokens(Json backup) {
        return Stream.of("tokens", "revoked").anyMatch(name -> !backup.list(name, Object.class).isEmpty());
    }

    private static boolean isSelected(String what, boolean isRequested, boolean isInBackup, Terminal terminal) {
        if (isRequested != isInBackup) {
            terminal.warn(isRequested
                    ? "the backup has no stored " + what
                    : "the backup's " + (what.equals("tokens") ? "tokens and revocations" : what)
                            + " are not restored without --" + what);
        }
        return isRequested && isInBackup;
    }

    /** A token that the cluster has keeps its rules, which may have been narrowed since the backup. */
    private static void restoreTokens(Json backup, AccessRequests cluster, Terminal terminal) {
        Set<String> known = values(cluster.listTokens(), "revoked", "sha256");
        List<String> revoked = backup.list("revoked", String.class);
        // Any one revocation is repeated, because it also completes those that an earlier attempt left unfinished.
        sendAll(revoked.stream().filter(hash -> !known.contains(hash) || hash.equals(revoked.getFirst())).toList(),
                cluster::revoke);
        Json present = cluster.listTokens();
        Set<String> allRevoked = values(present, "revoked", "sha256");
        Set<String> hashes = values(present, "tokens", "sha256");
        Set<String> names = values(present, "tokens", "name");
        List<Json> missing = new ArrayList<>();
        for (Json token : backup.list("tokens", Json.class).stream()
                .filter(each -> !hashes.contains(each.text("sha256"))).toList()) {
            obstacle(token, allRevoked, names).ifPresentOrElse(
                    reason -> terminal.warn("skipped the token " + token.text("name") + ", because " + reason),
                    () -> missing.add(token));
        }
        sendAll(missing, cluster::putToken);
        terminal.report("Restored " + missing.size() + " tokens and " + revoked.size() + " revocations.");
        if (!missing.isEmpty()) {
            terminal.warn("a new cluster does not know the revocations after the backup; check kadmos token list");
        }
    }

    private static Optional<String> obstacle(Json token, Set<String> revoked, Set<String> names) {
        if (revoked.contains(token.text("sha256"))) {
            return Optional.of("it is revoked");
        }
        try {
            if (token.has("expires") && Instant.parse(token.text("expires")).isBefore(Instant.now())) {
                return Optional.of("it has expired");
            }
        } catch (DateTimeParseException _) {
            return Optional.of("its expiry is not a time");
        }
        return Optional.of("another token has its name").filter(_ -> names.contains(token.text("name")));
    }

    private static Set<String> values(Json listing, String list, String field) {
        return listing.list(list, Json.class).stream().map(each -> each.text(field)).collect(Collectors.toSet());
    }

    private static <T> void sendAll(List<T> changes, Function<T, Json> request) {
        try {
            var _ = changes.stream().gather(Gatherers.mapConcurrent(MAX_CONCURRENT_CHANGES, request)).toList();
        } catch (ClientFailure failure) {
            throw new Failure("cannot restore all tokens and revocations, so no key was written: "
                    + failure.getMessage());
        }
    }
}
