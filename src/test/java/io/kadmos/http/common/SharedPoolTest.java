package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;

import io.kadmos.access.AccessTokens;
import io.kadmos.access.Authenticator;
import io.kadmos.access.Principal;
import io.kadmos.access.Sessions;
import io.kadmos.access.issuer.Issuers;
import io.kadmos.access.issuer.KeySource;
import io.kadmos.http.TokenFile;

final class SharedPoolTest {

    private static final int LIMIT = 32;

    private final SharedPool pool = new SharedPool();
    private final List<SharedPool.Claim> claims = new ArrayList<>();
    @AutoClose
    private final Authenticator tokens = new Authenticator(
            AccessTokens.parse("tokens:\n" + TokenFile.token("a", "", "read") + TokenFile.token("b", "", "read")
                    + TokenFile.token("c", "", "read")),
            new Issuers(_ -> () -> new KeySource.Published("", "")), new Sessions(List.of(), () -> ""),
            InstantSource.system());

    @Test
    void oneTokenCannotTakeTheShareOfAnotherFromSeveralAddresses() {
        assertThat(takeAll("a", 1)).isEqualTo(LIMIT);
        assertThat(takeAll("a", 2)).isEqualTo(LIMIT / 2);
        assertThat(takeAll("a", 3)).isZero();
        assertThat(takeAll("b", 1)).isEqualTo(LIMIT / 2);
        assertThat(takeAll("c", 4)).as("beyond twice the limit").isZero();
    }

    @Test
    void aClaimIsReturnedOnceHoweverOftenItIsClosed() {
        takeAll("a", 1);
        claims.getFirst().close();
        claims.getFirst().close();
        assertThat(takeAll("a", 1)).isOne();
        claims.forEach(SharedPool.Claim::close);
        assertThat(pool.used()).isZero();
    }

    private int takeAll(String token, int host) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setAttribute(Principal.class.getName(), tokens.authenticate("the-token-of-" + token));
        request.setRemoteAddr("192.0.2." + host);
        int before = claims.size();
        for (SharedPool.Claim next = pool.claim(request); next.tryAdd(1, LIMIT); next = pool.claim(request)) {
            claims.add(next);
        }
        return claims.size() - before;
    }
}
