package io.kadmos.access.issuer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class DiscoveryTest {

    @Test
    void namesTheProxyOptionsWhenItCannotConnect() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            assertThatThrownBy(new Discovery("https://127.0.0.1:" + notListening.getLocalPort(), null)::fetch)
                    .hasMessageContaining("-Dhttps.proxyHost");
        }
    }
}
