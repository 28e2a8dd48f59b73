package io.kadmos.config.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.dht.id.Endpoint;

final class AddressesTest {

    private static final String IPV4 = "127.0.0.1 ::1 10.0.0.5 fd00::5";
    private static final String ONLY_IPV6 = "127.0.0.1 ::1 fe80::5 fd00::5";
    private static final String LONELY = "127.0.0.1 ::1 fe80::5";

    @ParameterizedTest
    @CsvSource({
            IPV4 + ", 0.0.0.0, , 0.0.0.0, 10.0.0.5:7400", IPV4 + ", ::, , ::, [fd00::5]:7400",
            ONLY_IPV6 + ", 0.0.0.0, , ::, [fd00::5]:7400", ONLY_IPV6 + ", ::, , ::, [fd00::5]:7400",
            "127.0.0.1 ::1 10.0.0.5, ::, , ::, 10.0.0.5:7400",
            LONELY + ", 0.0.0.0, , 0.0.0.0, 127.0.0.1:7400", "'', 0.0.0.0, , 0.0.0.0, 127.0.0.1:7400",
            IPV4 + ", 0.0.0.0, fd00::9, ::, [fd00::9]:7400", ONLY_IPV6 + ", 0.0.0.0, 10.0.0.9, ::, 10.0.0.9:7400",
            IPV4 + ", 10.0.0.5, , 10.0.0.5, 10.0.0.5:7400", IPV4 + ", ::1, , ::1, [::1]:7400"})
    void bindsAReachableAddress(String machine, String bindHost, @Nullable String advertisedHost, String bind,
            String advertised) {
        var peer = new KadmosSettings.Peer(7400, bindHost, advertisedHost, List.of(), "auto", false);
        List<InetAddress> addresses = Arrays.stream(machine.split(" ")).filter(each -> !each.isEmpty())
                .map(InetAddress::ofLiteral).toList();

        Addresses chosen = Addresses.of(peer, addresses);

        assertThat(chosen.bind()).isEqualTo(InetAddress.ofLiteral(bind));
        int end = advertised.lastIndexOf(':');
        String host = advertised.substring(0, end).replaceAll("[\\[\\]]", "");
        assertThat(chosen.advertised()).isEqualTo(Endpoint.of(InetAddress.ofLiteral(host).getAddress(), 7400));
    }

    @Test
    void prefersTheFamilyThatTheNodeBinds() {
        List<InetAddress> both = List.of(InetAddress.ofLiteral("10.0.0.5"), InetAddress.ofLiteral("fd00::5"));
        assertThat(Addresses.chosen(both, InetAddress.ofLiteral("::")).getHostAddress()).startsWith("fd00");
        assertThat(Addresses.chosen(both.reversed(), InetAddress.ofLiteral("0.0.0.0")).getHostAddress())
                .isEqualTo("10.0.0.5");
        assertThat(Addresses.chosen(both.subList(0, 1), InetAddress.ofLiteral("::")).getHostAddress())
                .isEqualTo("10.0.0.5");
    }

    @Test
    void refusesNamesWithoutAnAddress() {
        assertThatThrownBy(() -> Addresses.of(new KadmosSettings.Peer(7400, "0.0.0.0", "no.such.invalid", List.of(),
                "auto", false), List.of()))
                .hasMessageStartingWith("invalid value \"no.such.invalid\" for kadmos.peer.advertised-host");
    }
}
