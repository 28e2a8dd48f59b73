package io.kadmos.dht.rpc;

import static io.kadmos.dht.channel.Traffic.ORDINARY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.channel.MessageDelivery;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Bytes;

class ResponseCacheTest {

    private static final Id PEER = new Id(1, 2, 3);

    private final ResponseCache responses = new ResponseCache();
    private final FakeNetwork stage = new FakeNetwork(1);
    private final Asker asker = new Asker(stage, 1);
    private final MessageDelivery sent = asker.channel().send(asker.contact(), new byte[1], ORDINARY);

    @Test
    void keepsNoMoreThanTheBoundInNumber() {
        for (int i = 0; i < ResponseCache.MAX_COUNT + 10; i++) {
            responses.remember(new ExchangeId(PEER, i), bytes(1), sent, i);
        }
        assertThat(responses.count()).isEqualTo(ResponseCache.MAX_COUNT);
        assertThat(responses.find(new ExchangeId(PEER, 9), 100)).isInstanceOf(ResponseCache.Found.Unknown.class);
        assertThat(responses.find(new ExchangeId(PEER, 10), 100)).isInstanceOf(ResponseCache.Found.Repeat.class);
    }

    @Test
    void keepsNoMoreThanTheBoundInBytes() {
        for (int i = 0; i < 30; i++) {
            responses.remember(new ExchangeId(PEER, i), bytes(1 << 20), sent, i);
        }
        assertThat(responses.bytes()).isEqualTo(ResponseCache.MAX_BYTES);
        assertThat(responses.count()).isEqualTo(ResponseCache.MAX_BYTES >> 20);
    }

    @Test
    void evictsExpiredResponsesOnInsertion() {
        responses.remember(new ExchangeId(PEER, 1), bytes(5), sent, 0);
        long later = Duration.ofSeconds(11).toNanos();
        assertThat(responses.find(new ExchangeId(PEER, 1), later)).isInstanceOf(ResponseCache.Found.Unknown.class);
        responses.remember(new ExchangeId(PEER, 2), bytes(7), sent, later);
        assertThat(responses.count()).isEqualTo(1);
        assertThat(responses.bytes()).isEqualTo(7);
    }

    private static Bytes bytes(int length) {
        return Bytes.wrap(new byte[length]);
    }
}
