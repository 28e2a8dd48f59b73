package io.kadmos.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {

    private final OpenConnections open = new OpenConnections();

    @Test
    void countsEachConnectionOnceUntilItIsRemovedOrClosed() throws IOException {
        try (var first = SocketChannel.open(); var second = SocketChannel.open(); var other = SocketChannel.open()) {
            open.add(first, network(1), 0);
            open.add(second, network(1), 0);
            open.add(other, network(2), 0);
            open.forgetClosed();
            assertThat(open.countOf(network(1))).isEqualTo(2);
            assertThat(open.largest()).contains(network(1));
            assertThat(open.isOf(network(1), first)).isTrue();
            assertThat(open.isOf(network(1), other)).isFalse();

            open.remove(first);
            open.remove(first);
            assertThat(open.countOf(network(1))).isOne();
            assertThat(open.count()).isEqualTo(2);
        }
        open.forgetClosed();
        assertThat(open.count()).isZero();
        assertThat(open.largest()).isEmpty();
    }

    private static ByteBuffer network(int last) {
        return ByteBuffer.wrap(new byte[]{10, 0, 0, (byte) last});
    }
}
