package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.access.BrowserRules.Authentication;

final class BrowserRulesTest {

    private static final BrowserRules NOTHING_SET = new BrowserRules(List.of(), List.of(), Authentication.NONE);
    private static final BrowserRules SET = new BrowserRules(
            List.of("https://app.example.com", "http://Other.example:3000", "chrome-extension://abcdef"),
            List.of("kadmos.example", "*.internal.example", "ported.example:8080"), Authentication.TOKENS);

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "localhost:8080", "LOCALHOST.:8080", "node.localhost", "127.0.0.1",
            "127.1.2.3:1",
            "[::1]", "[::1]:8080", "[0:0:0:0:0:0:0:1]"})
    void aNodeOnLoopbackRespondsToLoopbackNames(String host) {
        assertThat(NOTHING_SET.allowsHost(host, true)).isTrue();
        assertThat(SET.allowsHost(host, true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"evil.example", "evil.example:8080", "localhost.evil.example", "127.0.0.1.evil.example",
            "notlocalhost", "10.0.0.7", "[2001:db8::1]:80", "", "*", "a b", "[::1", "localhost:99999",
            "user@localhost", "localhost/x"})
    void aNodeOnLoopbackRespondsToNoOtherName(String host) {
        assertThat(NOTHING_SET.allowsHost(host, true)).isFalse();
        assertThat(NOTHING_SET.allowsHost(host, false)).as("elsewhere").isTrue();
        assertThat(new BrowserRules(List.of(), List.of("*"), Authentication.NONE).allowsHost(host, true)).as("any")
                .isTrue();
        assertThat(new BrowserRules(List.of(), List.of(), Authentication.TOKENS).allowsHost(host, true))
                .as("with tokens").isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kadmos.example", "Kadmos.Example:443", "a.internal.example", "a.b.internal.example:1",
            "ported.example:8080", "10.0.0.7:9080", "[2001:db8::1]"})
    void namedHostsAndAddressesAreAccepted(String host) {
        assertThat(SET.allowsHost(host, false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"evil.example", "x.kadmos.example", "internal.example", "evilinternal.example",
            "ported.example", "ported.example:81", "kadmos.example.evil.example"})
    void rejectsOtherHosts(String host) {
        assertThat(SET.allowsHost(host, false)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://app.example.com", "https://APP.example.com:443", "http://other.example:3000",
            "chrome-extension://abcdef"})
    void namedOriginsAreAllowed(String origin) {
        assertThat(SET.allowsOrigin(origin)).isTrue();
        assertThat(NOTHING_SET.allowsOrigin(origin)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://app.example.com", "https://app.example.com:444",
            "https://app.example.com.evil.example",
            "https://evil.example", "http://other.example", "null", "", "app.example.com", "https://app.example.com/x"})
    void rejectsOtherOrigins(String origin) {
        assertThat(SET.allowsOrigin(origin)).isFalse();
    }

    @Test
    void theWildcardOriginAllowsNoCredentials() {
        BrowserRules any = new BrowserRules(List.of("*"), List.of(), Authentication.TOKENS);
        assertThat(any.allowsOrigin("https://evil.example")).isTrue();
        assertThat(any.isNamed("https://evil.example")).isFalse();
    }

    @Test
    void aSettingIsOneOriginOrOneHost() {
        assertThat(List.of("https://a", "http://a.b:1")).allMatch(BrowserRules::isOrigin);
        assertThat(List.of("a", "https://a/", "https://*.a", "https://", "null", "https://a b", "https://u@a"))
                .noneMatch(BrowserRules::isOrigin);
        assertThat(List.of("a", "a.b:1", "*.a", "[::1]:2", "192.0.2.7")).allMatch(BrowserRules::isHost);
        assertThat(List.of("http://a", "a/b", "a.*", "**.a", "a:99999", "[zz]")).noneMatch(BrowserRules::isHost);
    }
}
