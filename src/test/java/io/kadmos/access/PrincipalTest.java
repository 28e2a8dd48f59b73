package io.kadmos.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.access.issuer.Issuers;
import io.kadmos.access.issuer.KeySource;
import io.kadmos.dht.id.Key;
import io.kadmos.problem.Problem;

final class PrincipalTest {

    private static final Key KEY = Key.of("carts/1");

    /** The hash is that of the word "token". */
    private final Authenticator authenticator = new Authenticator(AccessTokens.parse("""
            tokens:
              - name: shop
                sha256: 3c469e9d6c5875d37a43f353d4f88e61fcf812c66eee3457465a40b0da4153e0
                rules:
                  - prefix: carts/
                    allow: [write]
            """), new Issuers(_ -> () -> new KeySource.Published("", "")), new Sessions(List.of(), () -> ""),
            InstantSource.system());
    private final Principal principal = authenticator.authenticate("token");

    @ParameterizedTest
    @EnumSource(Action.class)
    void deniesEveryActionThatNoRuleAllows(Action action) {
        assertThat(status(action, KEY)).isEqualTo(action == Action.PUT ? 200 : 403);
        assertThat(status(action, Key.of("other"))).isEqualTo(403);
    }

    @Test
    void losesItsPermissionsWhenTheTokenIsRevoked() {
        authenticator.replace(AccessTokens.parse("tokens: []"));
        assertThat(status(Action.PUT, KEY)).isEqualTo(401);
    }

    private int status(Action action, Key key) {
        try {
            principal.require(action, key);
            return 200;
        } catch (Problem problem) {
            return problem.status();
        }
    }
}
