package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.dht.id.Key;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.problem.Problem;

final class KeyAccessTest {

    private static final Key KEY = Key.of("carts/1");

    /** The hash is that of the word "token". */
    private final TokenAuthorization authorization = new TokenAuthorization(AccessTokens.parse("""
            tokens:
              - name: shop
                sha256: 3c469e9d6c5875d37a43f353d4f88e61fcf812c66eee3457465a40b0da4153e0
                rules:
                  - prefix: carts/
                    allow: [write]
            """), new GatewaySettings(Duration.ofSeconds(1), 1, 0, 10, 10));
    private final MockHttpServletRequest request = new MockHttpServletRequest();

    @Test
    void aTokenGrantsItsPermissionsUntilItIsRevoked() {
        request.addHeader("Authorization", "Bearer token");
        KeyAccess.Client client = new KeyAccess(new RateLimit(0), authorization).of(request);
        client.require("PUT", KEY);
        assertThat(refused(client, "GET", KEY)).isEqualTo(403);
        assertThat(refused(client, "PUT", Key.of("other"))).isEqualTo(403);

        authorization.replace(new AccessTokens(List.of()));
        assertThat(refused(client, "PUT", KEY)).isEqualTo(401);
    }

    @Test
    void everyOperationCountsAsARequestButTheFirstThatWasCountedAsOne() {
        KeyAccess.Client client = new KeyAccess(new RateLimit(1), null).of(request);
        client.require("GET", KEY);
        client.count();
        client.count();
        assertThatThrownBy(client::count).isInstanceOfSatisfying(Problem.class,
                problem -> assertThat(problem.status()).isEqualTo(429));
    }

    private static int refused(KeyAccess.Client client, String method, Key key) {
        try {
            client.require(method, key);
            return 200;
        } catch (Problem problem) {
            return problem.status();
        }
    }
}
