package io.kadmos.dht.channel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Endpoint;

class AddressProofsTest {

    private static final Endpoint PEER = address(1, 7400);
    private static final Endpoint OUTSIDER = address(2, 7400);

    private final AddressProofs proofs = new AddressProofs();

    @Test
    void doesNotLimitAnAddressThatSentNothing() {
        assertThat(proofs.allow(PEER, 1_000_000)).isTrue();
        assertThat(proofs.isUnverified(PEER)).isFalse();
    }

    @Test
    void anUnprovenAddressGetsAtMostThreeTimesItsBytes() {
        assertThat(proofs.received(OUTSIDER, 100)).isFalse();
        assertThat(proofs.isUnverified(OUTSIDER)).isTrue();
        assertThat(proofs.allow(OUTSIDER, 200)).isTrue();
        assertThat(proofs.allow(OUTSIDER, 101)).isFalse();
        assertThat(proofs.allow(OUTSIDER, 100)).isTrue();
        assertThat(proofs.allow(OUTSIDER, 1)).isFalse();
    }

    @Test
    void anAddressThatHasProvenItselfIsNotBounded() {
        proofs.received(PEER, 1);
        proofs.prove(PEER);
        assertThat(proofs.isUnverified(PEER)).isFalse();
        assertThat(proofs.received(PEER, 1)).isTrue();
        assertThat(proofs.allow(PEER, 1_000_000)).isTrue();
    }

    @Test
    void unprovenAddressesNeverEvictAPeer() {
        proofs.prove(PEER);
        for (int i = 0; i < 2 * AddressProofs.MAX_ADDRESSES; i++) {
            proofs.received(address(3, i + 1), 100);
        }
        assertThat(proofs.received(PEER, 1)).isTrue();
        assertThat(proofs.isUnverified(address(3, 1))).isFalse();
        assertThat(proofs.isUnverified(address(3, 2 * AddressProofs.MAX_ADDRESSES))).isTrue();
    }

    private static Endpoint address(int house, int port) {
        return Endpoint.of(new byte[]{10, 0, 0, (byte) house}, port);
    }
}
