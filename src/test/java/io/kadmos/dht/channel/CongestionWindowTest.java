package io.kadmos.dht.channel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CongestionWindowTest {

    private final CongestionWindow window = new CongestionWindow();

    @Test
    void doublesWithEachRoundTripUntilThereIsALoss() {
        roundTrip();
        assertThat(window.parts()).isEqualTo(20);
        roundTrip();
        assertThat(window.parts()).isEqualTo(40);
    }

    @Test
    void growsByOnePartInARoundTripAfterALoss() {
        roundTrip();
        window.reduce();
        assertThat(window.parts()).isEqualTo(14);
        roundTrip();
        assertThat(window.parts()).isEqualTo(15);
        roundTrip();
        assertThat(window.parts()).isEqualTo(16);
    }

    @Test
    void neverShrinksToZero() {
        for (int loss = 0; loss < 10; loss++) {
            window.reduce();
        }
        assertThat(window.parts()).isEqualTo(CongestionWindow.MIN_PARTS);
    }

    private void roundTrip() {
        int underWay = window.parts();
        for (int part = 0; part < underWay; part++) {
            window.grow();
        }
    }
}
