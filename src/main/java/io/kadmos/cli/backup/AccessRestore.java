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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import io.kadmos.cli.access.AccessRequests;
import io.kadmos.cli.access.PolicyCommand;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Request;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** Brings back the revocations, tokens and policies of a backup, through the usual routes. */
final class AccessRestore {

    /** Each change takes more than three seconds. */
    private static final int MAX_CONCURRENT_CHANGES = 8;

    @Option(names = "--tokens", description = "Also restore the stored tokens. A full restore always repeats the"
            + " revocations.")
    boolean restoresTokens;

    @Option(names = "--policies", description = "Restore the stored policies even if the cluster has keys or policies.")
    boolean restoresPolicies;

    @Mixin
    PolicyCommand.Consent consent = new PolicyCommand.Consent();

    /** The hash of this command's token, if the backup has revoked it. */
    private volatile @Nullable String ownToken;

    void checkOptions() {
        if ((consent.prunes || consent.replacesFiles) && !restoresPolicies) {
            throw Failure.usage("--prune and --replace-files must be combined with --policies");
        }
    }

    /**
     * Applies the field {@code access} of a backup's header. A full restore brings what protects the keys by itself.
     *
     * @param isEmpty whether the cluster has none of the selected keys
     */
    void beforeKeys(Json backup, Selection selection, boolean isEmpty, AccessRequests cluster, Terminal terminal) {
        warnOfMissingParts(backup, selection, terminal);
        Request policies = consent.toApply(Request.utf8(backup.text("policies")));
        if (backup.has("policies") && restoresPolicies) {
            cluster.send(policies, "prefixes");
            terminal.report("Restored the policies.");
        } else if (backup.has("policies") && selection.isFull()) {
            if (isEmpty && storeUnlessPresent(policies, cluster)) {
                terminal.report("Restored the policies.");
            } else {
                terminal.warn("the backup's policies are not restored without --policies, because the cluster has "
                        + (isEmpty ? "its own" : "keys"));
            }
        }
        List<String> revoked = backup.list("revoked", String.class);
        if (!revoked.isEmpty() && (restoresTokens || selection.isFull())) {
            restoreRevocations(revoked, cluster, terminal);
        }
        if (hasTokens(backup) && restoresTokens) {
            restoreTokens(backup, cluster, terminal);
        }
    }

    /** Revokes the token of this command, if the backup has revoked it. No request can follow. */
    void afterKeys(AccessRequests cluster, Terminal terminal) {
        String hash = ownToken;
        if (hash != null) {
            try {
                cluster.revokeOwn(hash);
            } catch (ClientFailure failure) {
                terminal.report("All keys are restored, but the token of this command may still work. With another"
                        + " admin token, run: kadmos token revoke " + hash);
                throw failure;
            }
            terminal.warn("the backup had revoked the token of this command, so that token is now revoked here too; use"
                    + " another admin token, or see \"After a lockout\" in stored-access.md");
        }
    }

    /** Prints the warnings of {@link #beforeKeys} that do not depend on the cluster. */
    void preview(Json backup, Selection selection, Terminal terminal) {
        warnOfMissingParts(backup, selection, terminal);
        if (restoresTokens) {
            backup.list("tokens", Json.class).forEach(token -> obstacle(token, Set.of(), Set.of()).ifPresent(
                    reason -> terminal.warn("would skip the token " + token.text("name") + ", because " + reason)));
        }
    }

    private static boolean hasTokens(Json backup) {
        return !backup.list("tokens", Object.class).isEmpty();
    }

    private void warnOfMissingParts(Json backup, Selection selection, Terminal terminal) {
        if (restoresPolicies && !backup.has("policies")) {
            terminal.warn("the backup has no stored policies");
        }
        if (restoresTokens && !hasTokens(backup)) {
            terminal.warn("the backup has no stored tokens");
        } else if (!restoresTokens && hasTokens(backup) && selection.isFull()) {
            terminal.warn("the backup's tokens are not restored without --tokens");
        }
    }

    /** Returns false if the cluster has stored policies (412), or a node has a policies file (409). */
    private static boolean storeUnlessPresent(Request policies, AccessRequests cluster) {
        return cluster.nodes().send(policies.header("If-None-Match", "*"), response -> response.status() != 409
                && response.status() != 412 && response.jsonWith("prefixes").has("prefixes"));
    }

    private void restoreRevocations(List<String> revoked, AccessRequests cluster, Terminal terminal) {
        Set<String> known;
        try {
            known = values(cluster.listTokens(), "revoked", "sha256");
        } catch (ClientFailure failure) {
            if (failure.status() != 403 || restoresTokens) {
                throw failure;
            }
            terminal.warn("the backup's revocations are not restored: " + failure.getMessage());
            return;
        }
        // Any one revocation is repeated, because it also completes those that an earlier attempt left unfinished.
        sendAll(revoked.stream().filter(hash -> !known.contains(hash) || hash.equals(revoked.getFirst())).toList(),
                hash -> revokeUnlessOwn(hash, cluster));
        terminal.report(ownToken == null
                ? "Restored " + Counts.of(revoked.size(), "revocation") + "."
                : "Restored " + Counts.of(revoked.size() - 1, "revocation")
                        + ". The token of this command is revoked last.");
    }

    private Json revokeUnlessOwn(String hash, AccessRequests cluster) {
        try {
            return cluster.revoke(hash);
        } catch (ClientFailure failure) {
            if (failure.status() != 409 || !failure.getMessage().contains("revoke itself")) {
                throw failure;
            }
            ownToken = hash;
            return new Json();
        }
    }

    /** A token that the cluster has keeps its rules, which may have been narrowed since the backup. */
    private static void restoreTokens(Json backup, AccessRequests cluster, Terminal terminal) {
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
        terminal.report("Restored " + Counts.of(missing.size(), "token") + ".");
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
