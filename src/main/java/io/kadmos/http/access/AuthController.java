package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

import io.kadmos.access.AccessToken;
import io.kadmos.access.Authenticator;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.ValueLimit;

/** {@code /auth/}: explains a token, and exchanges an issuer's token for a session. */
@RestController
final class AuthController {

    static final String WHOAMI = "/auth/whoami";
    static final String SESSION = "/auth/session";

    private final TokenAuthorization authorization;
    private final Optional<Authenticator> authenticator;
    private final LimitsView limits;

    AuthController(TokenAuthorization authorization, Optional<Authenticator> authenticator, GatewaySettings settings,
            ValueLimit valueLimit) {
        this.authorization = authorization;
        this.authenticator = authenticator;
        this.limits = new LimitsView(settings.maxKeyBytes(), valueLimit.bytes());
    }

    record RuleView(String prefix, List<String> allow) {}

    /** Lets a dry run check sizes without the permission to write. */
    record LimitsView(int keyBytes, long valueBytes) {}

    @GetMapping(WHOAMI)
    Map<String, Object> whoami(HttpServletRequest request) {
        Map<String, Object> members = view(authorization.principal(request).token());
        members.put("limits", limits);
        return members;
    }

    @PostMapping(SESSION)
    Map<String, Object> session(HttpServletRequest request) {
        Authenticator tokens = authenticator.orElseThrow(() -> new Problem(Kind.FORBIDDEN,
                "this node has no sessions, because kadmos.http.auth.mode is not token"));
        String text = tokens.openSession(AuthorizationHeader.token(request));
        AccessToken session = tokens.authenticate(text).token();
        RequestAudit.add(request, Map.of("expiresAt", String.valueOf(session.expires())));
        SequencedMap<String, Object> members = view(session);
        members.putFirst("token", text);
        return members;
    }

    private static SequencedMap<String, Object> view(AccessToken token) {
        SequencedMap<String, Object> members = token.describe();
        Optional.ofNullable(token.expires()).ifPresent(time -> members.put("expiresAt", time.toString()));
        members.put("rules", token.rules().stream().map(rule -> new RuleView(rule.prefix(),
                rule.allowed().stream().sorted().map(each -> each.name().toLowerCase(Locale.ROOT)).toList())).toList());
        return members;
    }
}
