package io.kadmos.dht.register.upkeep;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.OTHER_KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.RegisterSettings;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.WiredGateway;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.write.EarlyWrites;

class ExpirySweeperTest {

    private static final Duration INTERVAL = ofSeconds(5);

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();

    @Test
    void oneSweepFollowsAnother() {
        trio.allHold(KEY, trio.expiringIn(ofSeconds(1)));
        trio.allHold(OTHER_KEY, trio.expiringIn(ofSeconds(7)));
        sweep(trio.first);
        assertThat(tombstonedAfter(ofSeconds(6))).isOne();
        assertThat(tombstonedAfter(INTERVAL)).isEqualTo(2);
    }

    @Test
    void aCorruptRowDoesNotStopTheSweeps() {
        trio.first.holdCorrupt(KEY, trio.expiringIn(ofSeconds(1)));
        trio.allHold(OTHER_KEY, trio.expiringIn(ofSeconds(7)));
        sweep(trio.first);
        assertThat(tombstonedAfter(ofSeconds(11))).isOne();
    }

    @Test
    void aMemberLeavesHalfAMinuteToEachOneBeforeIt() {
        trio.allHold(KEY, trio.expiringIn(ofSeconds(1)));
        sweep(trio.third);
        assertThat(tombstonedAfter(ofSeconds(61))).isZero();
        assertThat(tombstonedAfter(ofSeconds(10))).isOne();
    }

    @Test
    void aSuspectedMemberIsNotWaitedFor() {
        trio.allHold(KEY, trio.expiringIn(ofSeconds(1)));
        sweep(trio.second, trio.first);
        assertThat(tombstonedAfter(ofSeconds(6))).isOne();
    }

    @Test
    void noRoundBeginsWithoutAQuorum() {
        trio.allHold(KEY, trio.expiringIn(ofSeconds(1)));
        sweep(trio.first, trio.second, trio.third);
        trio.pass(ofSeconds(11));
        assertThat(trio.members).allMatch(each -> each.asked.isEmpty());
    }

    @Test
    void noRoundBeginsAtANodeThatCannotDetermineTheTime() {
        trio.allHold(KEY, trio.expiringIn(ofSeconds(1)));
        RegisterClient timeless = WiredGateway.of(trio.first.context, RegisterSettings.DEFAULT, _ -> false,
                () -> TrustedTime.UNKNOWN);
        new ExpirySweeper(trio.first.replica, timeless, trio, INTERVAL).start();
        trio.pass(ofSeconds(11));
        assertThat(trio.members).allMatch(each -> each.asked.isEmpty());
    }

    @Test
    void aWatchedValueExpiresPromptlyDespiteABacklog() {
        ThreeReplicaFixture.keys(70).forEach(key -> trio.allHold(key, trio.expiringIn(ofSeconds(1))));
        trio.allHold(Key.of("lock"), trio.expiringIn(ofSeconds(2)));
        trio.first.ask(new WatchKeys(ChangePoint.NONE, KeyPrefixes.NONE, 0));
        sweep(trio.first);
        assertThat(tombstonedAfter(ofMillis(2_500))).isEqualTo(71);
    }

    @Test
    void writesWithATtlAreLimitedWhileASweepIsBehind() {
        ThreeReplicaFixture.keys(700).forEach(key -> trio.allHold(key, trio.expiringIn(ofSeconds(1))));
        List.of(trio.second, trio.third).forEach(member -> member.refused.add(Request.Prepare.class));
        ExpirySweeper sweeper = new ExpirySweeper(trio.first.replica, trio.first.gateway(), trio, INTERVAL);
        RegisterClient clients = trio.first.gateway(new EarlyWrites(false), sweeper::isBehind);
        sweeper.start();
        trio.pass(ofSeconds(16));
        List<WriteOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            clients.write(Key.of("lease-" + i),
                    new Mutation(OpId.once(i), Conditions.NONE, new Mutation.Effect.Put(Body.NONE, ofSeconds(99))),
                    Call.within(ofSeconds(9)), outcomes::add);
        }
        trio.pass(ofMillis(100));
        assertThat(trio.first.asked.stream().filter(Request.Prepare.class::isInstance)
                .map(each -> ((Request.Prepare) each).key().text()).filter(key -> key.startsWith("lease-")).distinct())
                .hasSize(16);

        trio.members.forEach(member -> member.refused.clear());
        assertThat(tombstonedAfter(ofSeconds(15))).isEqualTo(700);
        assertThat(outcomes).hasSize(100).hasOnlyElementsOfType(Written.class);
        assertThat(sweeper.isBehind()).isFalse();
    }

    private void sweep(ReplicaFixture node, ReplicaFixture... suspected) {
        new ExpirySweeper(node.replica, node.gateway(suspected), trio, INTERVAL).start();
    }

    private long tombstonedAfter(Duration time) {
        trio.pass(time);
        return trio.second.replica.rows().tombstones();
    }
}
