package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.PolicyFile.Policy;
import io.kadmos.model.Request.Condition;
import io.kadmos.model.Request.Kind;
import io.kadmos.model.Request.Options;
import io.kadmos.model.Request.Text;
import io.kadmos.model.Step.Fault;

/** Sequences that once broke a rule of the model, and that depend on an exact order of calls or on the clock. */
@Tag("long")
final class KnownFaultsIT {

    private static final int LARGE = Generator.SMALL + 1;

    @AutoClose
    private static final ModelNode NODE = new ModelNode();

    @Test
    void oneOfTwoMovesToANewNameWinsAndTheOtherKeepsItsSource() throws InterruptedException {
        for (int calls = 0; calls < 16; calls++) {
            assertThat(run(put("a/x", 1), put("b/y", 1),
                    new Step.Interleave(new Step.Send(move("a/", "c/", true)), calls,
                            new Step.Send(move("b/", "c/", true)), 0))
                    .subList(2, 4))
                    .containsExactlyInAnyOrder("MOVE 201", "MOVE 412");
        }
    }

    @Test
    void aMoveThatStopsAtAnyCallCanBeRepeatedOrMovedBack() throws InterruptedException {
        for (int call = 0; call < 64; call++) {
            Request next = call % 2 == 0 ? move("a/", "b/", false) : move("b/", "a/", false);
            run(put("a/x", 1), put("a/y", 2), put("a/s/z", 3), put("b/y", 4), put("b/old", 5),
                    new Step.Send(move("a/", "b/", false), Fault.STOP, 10 + call / 2), new Step.Send(next));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"COPY", "MOVE"})
    void noTransferAboveOrInsideAnIncompleteMoveLosesItsFiles(Kind kind) throws InterruptedException {
        List<String> folders = List.of("a/", "a/s/", "a/s/s/", "b/", "b/s/", "b/s/s/", "c/");
        for (String from : folders) {
            for (String to : folders) {
                assertThat(run(policy(Mode.PLAIN, 1_024), put("b/s/s/moved", 1), put("b/s/s/left", 2_000),
                        put("a/x", 1), put("c/x", 1), new Step.Send(move("b/s/", "a/s/", false)),
                        new Step.SetPolicies(PolicyFile.NONE),
                        new Step.Send(new Request(kind, true, from, to, null, Options.NONE, false, List.of()))))
                        .element(4).isEqualTo("MOVE 207");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"COPY", "MOVE"})
    void aTransferFromTheSourceOfAnIncompleteMoveIntoItsDestinationIsRefused(Kind kind) throws InterruptedException {
        assertThat(run(policy(Mode.PLAIN, 1_024), put("b/s/s/moved", 1), put("b/s/s/left", 2_000), put("a/x", 1),
                new Step.Send(move("b/s/", "a/s/", false)), new Step.SetPolicies(PolicyFile.NONE),
                new Step.Send(new Request(kind, true, "b/s/", "a/s/s/", null, Options.NONE, false, List.of()))))
                .containsSequence("MOVE 207", kind + " 409");
    }

    @Test
    void aValueUnderAHistoryThatHasLostAChunkCanBeReplacedAndDeleted() throws InterruptedException {
        assertThat(run(policy(Mode.HISTORY, 0), put("a/x", 1), put("a/x", LARGE), put("a/y", LARGE), put("a/z", LARGE),
                new Step.LoseChunk(1), copy(Request.NEWEST_COPY, "a/x"), put("a/y", 1),
                new Step.Send(Request.of(Kind.DELETE, "a/z", null))).subList(4, 7))
                .containsExactly("COPY 204", "PUT 204", "DELETE 204");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "WRITE_ONCE", "HISTORY"})
    void aWriteDropsTheExpiryOfAFormerCacheButNotThatOfItsWriter(Mode later) throws InterruptedException {
        Request own = Request.of(Kind.PUT, "a/own", new Text("own", 1))
                .with(new Options(Tokens.ADMIN, Duration.ofMinutes(10), Condition.NONE, null));
        run(policy(Mode.CACHE, 5_000_000), put("a/x", 1), put("a/y", 1), put("a/z", LARGE), new Step.Send(own),
                policy(later, 0), copy("a/x", "b/x"), copy("a/own", "b/own"), append("a/x"), append("a/own"),
                put("a/y", 1),
                put("a/z", LARGE), new Step.Pass(Duration.ofDays(400)));
    }

    @Test
    void aHistoryDeletesALargeCopyAsSoonAsASmallOneIsNewer() throws InterruptedException {
        run(policy(Mode.HISTORY, 1_024), put("a/x", 300_000), put("a/x", 1), put("a/x", 2));
    }

    @Test
    void aRetriedDeleteOfTheNewestCopyLeavesTheOlderCopy() throws InterruptedException {
        Step delete = new Step.Send(Request.of(Kind.DELETE, Request.NEWEST_COPY, null)
                .with(new Options(Tokens.ADMIN, null, Condition.NONE, "once")));
        assertThat(run(policy(Mode.HISTORY, 0), put("a/x", 1), put("a/x", 2), put("a/x", 3), delete, delete,
                copy(Request.NEWEST_COPY, "b/x")).subList(3, 6))
                .containsExactly("DELETE 204", "DELETE 204", "COPY 201");
    }

    @Test
    void aRetryAndACopyThatOvertakesItEachHaveTheirAuditLine() throws InterruptedException {
        Step.Send write = new Step.Send(
                put("a/x", 1).request().with(new Options(Tokens.ADMIN, null, Condition.ABSENT, "once")));
        assertThat(run(write, new Step.Interleave(write, 0, copy("a/x", "b/x"), 0)))
                .startsWith("PUT 201", "PUT 201", "COPY 201");
    }

    @Test
    void aLockIsNeverEvicted() throws InterruptedException {
        Options ttl = new Options(Tokens.ADMIN, Duration.ofMinutes(10), Condition.NONE, null);
        assertThat(run(policy(Mode.CACHE, 1_024),
                new Step.Send(Request.of(Kind.LOCK, "a/lock", new Text("one", 1)).with(ttl)), put("a/x", 900),
                put("a/y", 900), new Step.Pass(Duration.ZERO),
                new Step.Send(Request.of(Kind.LOCK, "a/lock", new Text("two", 1))))).contains("LOCK 423");
    }

    @Test
    void aRenewalReadsNoOtherLockWhenTheAllowanceIsUsedUp() throws InterruptedException {
        List<Request> locks = Stream.of("a/x", "a/y")
                .map(key -> Request.of(Kind.LOCK, key, new Text("one", 120_000))).toList();
        assertThat(run(policy(Mode.CACHE, 1_024), new Step.Send(locks.getFirst()), new Step.Send(locks.getLast()),
                new Step.Send(locks.getFirst(), Fault.STOP, 1))).startsWith("LOCK 200", "LOCK 200", "LOCK 200");
    }

    @Test
    void aWriteThatCannotFitTakesNoQuotaFromOthers() throws InterruptedException {
        assertThat(run(policy(Mode.PLAIN, 1_024), new Step.Interleave(put("a/x", 5_000), 0, put("a/y", 1), 0)))
                .startsWith("PUT 507", "PUT 201");
    }

    @Test
    void aWriteThatLosesItsPermissionBeforeItsCommitFails() throws InterruptedException {
        Tokens before = new Tokens(List.of(new Tokens.Token("one", "", List.of("read", "write"))));
        Request write = put("a/x", 2).request().with(new Options("one", null, Condition.NONE, null));
        assertThat(run(policy(Mode.HISTORY, 0), new Step.SetTokens(before), put("a/x", 1),
                new Step.Interleave(new Step.Send(write), 0, new Step.SetTokens(Tokens.NONE), 0))).contains("PUT 401");
    }

    @Test
    void aValueAndALockGetTheirWholeTtlAfterTheMachineHasSlept() throws InterruptedException {
        Options ttl = new Options(Tokens.ADMIN, Duration.ofHours(2), Condition.NONE, null);
        NODE.sleep(Duration.ofHours(8));

        assertThat(run(new Step.Send(put("a/x", 1).request().with(ttl)),
                new Step.Send(Request.of(Kind.LOCK, "a/lock", new Text("one", 1)).with(ttl)),
                new Step.Pass(Duration.ofMinutes(90)), new Step.Send(Request.of(Kind.GET, "a/x", null)),
                new Step.Send(Request.of(Kind.LOCK, "a/lock", new Text("two", 1)))))
                .startsWith("PUT 201", "LOCK 200", "GET 200", "LOCK 423");
    }

    @ParameterizedTest
    @EnumSource(names = {"MKCOL", "DELETE", "COPY", "MOVE"})
    void aRepeatedRequestForAFolderWithoutItsFinalSlashHasOneAuditLine(Kind kind) throws InterruptedException {
        Step send = new Step.Send(new Request(kind, true, kind == Kind.MKCOL ? "c" : "a",
                kind.isTransfer() ? "b" : null, null, new Options(Tokens.ADMIN, null, Condition.NONE, kind.name()),
                false, List.of()));
        assertThat(run(put("a/x", 1), send, send).subList(1, 3))
                .allMatch(response -> response.startsWith(kind + " 20"));
    }

    @Test
    void twoDeletesOfAFolderLeaveNoKeyInAnyOrder() throws InterruptedException {
        Step.Send delete = new Step.Send(
                new Request(Kind.DELETE, true, "a/", null, null, Options.NONE, false, List.of()));
        for (int calls = 0; calls < 6; calls++) {
            assertThat(run(put("a/x", 1), new Step.Interleave(delete, calls, delete, 0),
                    new Step.Send(Request.of(Kind.GET, "a/x", null)))).contains("DELETE 204", "GET 404");
        }
    }

    private static List<String> run(Step... steps) throws InterruptedException {
        Run run = new Run(NODE);
        assertThat(run.execute(List.of(steps))).isEmpty();
        return run.responses();
    }

    private static Step policy(Mode type, int size) {
        return new Step.SetPolicies(new PolicyFile(List.of(new Policy("a/", type, size, false))));
    }

    private static Step.Send put(String key, int length) {
        return new Step.Send(Request.of(Kind.PUT, key, new Text(key + length, length)));
    }

    private static Step append(String key) {
        return new Step.Send(Request.of(Kind.APPEND, key, new Text("more", 1)));
    }

    private static Step copy(String from, String to) {
        return new Step.Send(Request.of(Kind.COPY, from, null).between(from, to));
    }

    private static Request move(String from, String to, boolean keepsExisting) {
        return new Request(Kind.MOVE, true, from, to, null, Options.NONE, keepsExisting, List.of());
    }
}
