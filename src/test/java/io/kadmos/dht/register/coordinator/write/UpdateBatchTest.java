package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.tombstone;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Expiry;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.Decision.Propose;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;
import io.kadmos.dht.runtime.FakeLoop;

class UpdateBatchTest {

    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final List<WriteOutcome> reported = new ArrayList<>();
    private final UpdateBatch change = new UpdateBatch(part(1, "a"));
    private final Write operation = new Write(change.mutation(), version(50), Optional.empty());

    @Test
    void eachUpdateGetsTheResultItWouldGetAlone() {
        change.join(part(2, "b"));
        change.join(part(3, "c"));
        Propose round = round(100, held(tombstone(4)));
        assertThat(round.record().body()).isEqualTo(body("abc"));
        assertThat(round.record().header().history().chainCount()).isEqualTo(7);
        end(round);
        long last = round.record().header().history().fence(7);
        assertThat(reported).containsExactly(written(version(1), true, last - 2, "a"),
                written(version(2), false, last - 1, "ab"), written(version(100), false, last, "abc"));
    }

    @Test
    void oneThatIsRefusedChangesNothingForTheOthers() {
        change.join(part(2, "x"));
        change.join(part(3, "c"));
        Propose round = round(100, held(record(4, "")));
        end(round);
        long last = round.record().header().history().fence(6);
        assertThat(reported).containsExactly(written(version(1), false, last - 1, "a"), new Refused(Cause.TABOO),
                written(version(100), false, last, "ac"));
    }

    @Test
    void allMayBeRefused() {
        change.join(part(2, "b"));
        Propose round = (Propose) operation.decide(
                new Promises(List.of(held(record(4, "x")), ReplicaValue.NOTHING), false), ballot(100), TIME);
        assertThat(round.record().body()).isEqualTo(body("x"));
        change.end(new Refused(((Result.Refused) round.result()).reason()), operation);
        assertThat(reported).containsExactly(new Refused(Cause.TABOO), new Refused(Cause.TABOO));
    }

    @Test
    void eachUpdateGetsItsResultFromAnEarlierRound() {
        change.join(part(2, "b"));
        Propose chosen = round(100, held(record(4, "")));
        round(200, held(record(5, "other")));
        Propose found = round(300, held(chosen.record()));
        end(found);
        long last = chosen.record().header().history().fence(6);
        assertThat(reported).containsExactly(written(version(1), false, last - 1, "a"),
                written(version(100), false, last, "ab"));
    }

    @Test
    void noneJoinsWhenARoundHasBegunOrWhenItWouldLoseMuchTime() {
        assertThat(change.join(part(2, "b", DEADLINE.minusMillis(1)))).isFalse();
        assertThat(change.join(part(2, "b", DEADLINE.plusMillis(1_001)))).isFalse();
        assertThat(change.join(part(2, "b", DEADLINE.plusMillis(1_000)))).isTrue();
        round(100, ReplicaValue.NOTHING);
        assertThat(change.join(part(3, "c"))).isFalse();
    }

    @Test
    void noMoreJoinThanOneRoundMakes() {
        for (int number = 2; number <= BatchedWrite.MAX_WRITES; number++) {
            assertThat(change.join(part(number, "b"))).isTrue();
        }
        assertThat(change.join(part(BatchedWrite.MAX_WRITES + 1, "b"))).isFalse();
    }

    @Test
    void aSingleUpdateGetsItsResultFromAnEarlierRound() {
        Propose chosen = round(100, held(record(4, "")));
        round(200, held(record(5, "other")));
        end(round(300, held(chosen.record())));
        long fence = chosen.record().header().history().fence(5);
        assertThat(reported).containsExactly(written(version(100), false, fence, "a"));
    }

    @Test
    void anExpiryThatOneUpdateRemovesStaysRemoved() {
        List.of(Expiry.after(null), Expiry.KEPT).forEach(expiry -> change.join(new BatchedWrite(
                new Mutation(OpId.once(2), Conditions.NONE,
                        new Effect.Update(_ -> new Next.Value(body("v"), expiry), null)),
                version(2), at(DEADLINE), reported::add)));
        assertThat(change.apply(body(""))).isEqualTo(new Next.Value(body("v"), 3, Expiry.after(null)));
    }

    private enum Cause implements Refused.Reason {
        TABOO
    }

    /** Appends a letter to the value. Rejects any result that contains an x. */
    private record Letter(String letter) implements Mutation.Function {

        @Override
        public Next apply(@Nullable Body present) {
            String text = present == null ? "" : new String(present.value().array(), UTF_8);
            return (text + letter).contains("x") ? new Next.None(Cause.TABOO) : new Next.Value(body(text + letter));
        }
    }

    private static Deadline at(Duration uptime) {
        return new Deadline(new FakeLoop(), uptime, null);
    }

    private BatchedWrite part(int number, String letter) {
        return part(number, letter, DEADLINE);
    }

    private BatchedWrite part(int number, String letter, Duration deadline) {
        return new BatchedWrite(
                new Mutation(OpId.once(number), Conditions.NONE, new Effect.Update(new Letter(letter), null)),
                version(number), at(deadline), reported::add);
    }

    private Propose round(int counter, ReplicaValue newest) {
        return (Propose) operation.decide(new Promises(List.of(newest), false), ballot(counter), TIME);
    }

    private void end(Propose round) {
        change.end(new Written(((Result.Done) round.result()).applied(), 2, 3), operation);
    }

    private static Written written(Version version, boolean created, long fence, String value) {
        return new Written(new Applied(version, created, null, OptionalLong.of(fence), body(value)), 2, 3);
    }
}
