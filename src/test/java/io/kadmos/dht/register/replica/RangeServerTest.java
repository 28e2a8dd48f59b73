package io.kadmos.dht.register.replica;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.OTHER_KEY;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.OpenSlots;

class RangeServerTest {

    private static final KeyRange ALL = KeyRange.of("", "");

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture node = trio.first;
    private final OpenSlots served = node.context.table().open();
    private final ListKeys request = new ListKeys(ALL, 10, served.digest(), 0);

    @Test
    void aNodeWithoutItsIndexIsNotActive() {
        assertThat(node.ask(request)).containsExactly(new Response.NotActive());
    }

    @Test
    void aNodeThatCannotReadItsIndexIsBusy() {
        buildIndex();
        node.disk.unreadable(true);
        assertThat(node.ask(request)).containsExactly(new Response.Busy());
    }

    @Test
    void namesServedSlotsOnlyWhenTheGatewaysDigestDiffers() {
        buildIndex();
        assertThat(listed(request).served()).isNull();
        assertThat(listed(new ListKeys(ALL, 10, served.digest() + 1, 0)).served()).isEqualTo(served.epochs());
    }

    @Test
    void aListingSinceATimestampBeginsWithThatTimestamp() {
        buildIndex();
        node.hold(OTHER_KEY, trio.value(1));
        StoredRecord later = trio.value(1);
        node.hold(KEY, later);
        node.context.clock().observe(later.accepted().hlc()); // as receiving the request would
        assertThat(listed(new ListKeys(ALL, 10, served.digest(), later.accepted().hlc())).rows())
                .extracting(KeyEntry::key).containsExactly(KEY);
    }

    @Test
    void aListingEndsAtTheUpperBound() {
        buildIndex();
        node.hold(KEY, trio.value(1));

        assertThat(listed(new ListKeys(ALL.before(KEY.text()), 10, served.digest(), 0)).rows()).isEmpty();
        assertThat(listed(new ListKeys(ALL.before(KEY.text() + "0"), 10, served.digest(), 0)).rows()).hasSize(1);
    }

    @Test
    void fourListingsReadAtOnceSomeWaitAndTheRestIsRefused() {
        buildIndex();
        for (int i = 0; i < 4; i++) {
            node.disk.keepNextResponse();
            node.ask(request);
        }
        List<List<Response>> waiting = Stream.generate(() -> node.ask(request)).limit(64).toList();
        assertThat(waiting).allMatch(List::isEmpty);
        assertThat(node.ask(request)).containsExactly(new Response.Busy());

        node.disk.reply();
        assertThat(waiting).containsOnly(List.of(listed(request)));
    }

    private void buildIndex() {
        node.replica.rows().keyOrder().start(trio, 1);
        trio.pass(ofSeconds(1));
    }

    private Response.KeysListed listed(ListKeys request) {
        return (Response.KeysListed) node.ask(request).getFirst();
    }
}
