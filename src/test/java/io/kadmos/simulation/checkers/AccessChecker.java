package io.kadmos.simulation.checkers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.node.NodeAccess;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.register.AccessOutcome;
import io.kadmos.simulation.cluster.Machine;

/**
 * Changes the access document, and checks that every request obeys all changes that had succeeded when it arrived
 * (protocol.md D2, D3). Each edit appends a word to the content, so a lost edit is noticed too.
 */
public final class AccessChecker {

    private static final Call REQUEST = Call.within(Duration.ofSeconds(2));

    private final Consumer<String> violations;
    private final List<Change> succeeded = new ArrayList<>();
    private final List<Change> rejected = new ArrayList<>();

    private record Change(String name, Predicate<AccessDocument> isIn) {}

    public AccessChecker(Consumer<String> violations) {
        this.violations = violations;
    }

    /** Revokes a token. The same number retries the revocation. */
    public CompletableFuture<AccessOutcome> revoke(Machine through, int number) {
        String hash = HexFormat.of().toHexDigits((short) number);
        return access(through).revoke(Set.of(hash), "").thenApply(outcome -> {
            if (outcome == AccessOutcome.IN_FORCE) {
                succeeded.add(new Change("revocation " + number, document -> document.revoked().containsKey(hash)));
            }
            return outcome;
        });
    }

    /** Appends a word that no other edit uses, and retries conflicts. */
    public CompletableFuture<AccessOutcome> edit(Machine through, String word) {
        String marked = "<" + word + ">";
        Change change = new Change("edit " + word.strip(), document -> document.content().contains(marked));
        return append(access(through), marked).thenApply(outcome -> {
            if (outcome != AccessOutcome.UNKNOWN) {
                (outcome == AccessOutcome.IN_FORCE ? succeeded : rejected).add(change);
            }
            return outcome;
        });
    }

    private CompletableFuture<AccessOutcome> append(NodeAccess access, String word) {
        return access.readAll().thenCompose(base -> {
            if (base.filter(found -> found.content().contains(word)).isPresent()) {
                violations.accept("an edit that ended with a conflict was applied: " + word);
            }
            return base.map(found -> access.edit(found, found.content() + word))
                    .orElseGet(() -> CompletableFuture.completedFuture(AccessOutcome.NOT_APPLIED));
        }).thenCompose(outcome -> outcome == AccessOutcome.CONFLICT
                ? append(access, word)
                : CompletableFuture.completedFuture(outcome));
    }

    /** Admits a request as a gateway does, even while the event loop is paused. Returns whether it is served. */
    public CompletableFuture<Boolean> request(Machine through) {
        NodeAccess access = access(through);
        List<Change> due = List.copyOf(succeeded);
        CompletableFuture<Boolean> admitted = access.isFresh()
                ? CompletableFuture.completedFuture(true)
                : access.awaitFresh(REQUEST).thenApply(Optional::isEmpty);
        return admitted.thenApply(isServed -> {
            due.stream().filter(change -> isServed && !change.isIn.test(access.document())).forEach(change -> violations
                    .accept("node-" + through.index() + " serves a request without the successful " + change.name));
            rejected.stream().filter(change -> change.isIn.test(access.document())).forEach(
                    change -> violations.accept("node-" + through.index() + " obeys the rejected " + change.name));
            return isServed;
        });
    }

    /** Whether all machines have the same copy, and it is fresh. */
    public static boolean agree(List<Machine> machines) {
        return machines.stream().allMatch(machine -> machine.isServing() && access(machine).isFresh())
                && machines.stream().map(machine -> access(machine).document()).distinct().count() <= 1;
    }

    public static NodeAccess access(Machine machine) {
        return machine.node().orElseThrow().access();
    }
}
