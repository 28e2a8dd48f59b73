package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** A node whose operator has chosen no authentication mode serves only clients on loopback. */
final class UnsetModeIT {

    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String CLIENTS = "local.server.port";

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.start("--kadmos.http.auth.mode=auto", "--server.forward-headers-strategy=native");
        assertThat(node.put("/kv/password", "hunter2").statusCode()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /kv/password", "DELETE /kv/password", "GET /cluster/export", "DELETE /dav/"})
    void refusesAnotherAddressWhateverItClaimsAndNamesTheChoices(String request) throws IOException {
        assertThat(send(networkAddress(), CLIENTS, request, "Host: localhost\r\nX-Forwarded-For: 127.0.0.1"))
                .startsWith("HTTP/1.1 403")
                .contains("kadmos.http.auth.mode=token", "server.ssl.client-auth=need", "kadmos.http.auth.mode=none");
        assertThat(node.get("/kv/password").body()).isEqualTo("hunter2");
    }

    @Test
    void refusesAnotherMachineBehindATrustedProxy() {
        assertThat(node.get("/kv/password", "X-Forwarded-For: 192.0.2.1").statusCode()).isEqualTo(403);
    }

    @Test
    void servesWhatAnUntrustedProxyForwardsOnlyForClientsOnLoopback() {
        try (RunningGateway plain = RunningGateway.start("--kadmos.http.auth.mode=auto")) {
            assertThat(List.of("X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 127.0.0.1, 192.0.2.1",
                    "X-Forwarded-For: 192.0.2.1, 127.0.0.1", "X-Real-IP: 2001:db8::1", "Forwarded: for=_hidden",
                    "Forwarded: proto=http;For=\"[2001:db8::1]:4711\"", "Forwarded: for=127.0.0.1, for=192.0.2.1"))
                    .allSatisfy(header -> assertThat(plain.get("/kv/", header).statusCode()).isEqualTo(403));
            assertThat(List.of("X-Forwarded-For: 127.0.0.1, ::1", "X-Forwarded-For: 127.0.0.1:4711",
                    "X-Real-IP: ::ffff:127.0.0.1", "Forwarded: for=\"[::1]:4711\";by=192.0.2.1;host=localhost"))
                    .allSatisfy(header -> assertThat(plain.get("/kv/", header).statusCode()).isEqualTo(200));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void refusesTheSidecarOfIstio() throws IOException {
        assertThat(send(InetAddress.ofLiteral("127.0.0.6"), CLIENTS, "GET /kv/password", "Host: localhost"))
                .startsWith("HTTP/1.1 403");
    }

    @Test
    void refusesAForeignHostNameOnLoopback() throws IOException {
        assertThat(send(LOOPBACK, CLIENTS, "GET /kv/password", "Host: rebound.test")).startsWith("HTTP/1.1 403")
                .contains("kadmos.http.allowed-hosts").doesNotContain("localhost");
    }

    @Test
    void servesProbesAndMetricsToOtherAddresses() throws IOException {
        for (String request : new String[]{"GET /actuator/health/readiness", "GET /actuator/prometheus"}) {
            assertThat(send(networkAddress(), "local.management.port", request, "Host: node-0"))
                    .startsWith("HTTP/1.1 200");
        }
    }

    /** An address of this machine that the node cannot tell from that of another machine. */
    private static InetAddress networkAddress() throws IOException {
        Optional<InetAddress> address = NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress()).findFirst();
        assumeTrue(address.isPresent(), "this machine has only loopback");
        return address.orElseThrow();
    }

    private static String send(InetAddress address, String port, String request, String headers) throws IOException {
        try (Socket socket = new Socket(address, node.port(port), address, 0)) {
            socket.getOutputStream().write((request + " HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
