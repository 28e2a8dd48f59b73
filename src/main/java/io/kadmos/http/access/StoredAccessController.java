package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

import io.kadmos.access.Principal;
import io.kadmos.access.TokenEntry;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Version;
import io.kadmos.format.Json;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.service.api.Requester;
import io.kadmos.service.document.PolicyService;
import io.kadmos.service.document.TokenService;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.value.JsonInput;

/** {@code /cluster/tokens} and {@code /cluster/policies}: what the cluster stores for all nodes. */
@RestController
record StoredAccessController(TokenService tokens, PolicyService policies, TokenAuthorization authorization,
        Admission admission) {

    static final String POLICIES = "/cluster/policies";

    private static final String TOKEN = "/cluster/tokens/{name}";
    private static final int MAX_BODY_BYTES = 256 << 10;
    private static final int REQUEST_ID_DIGITS = 32;

    @GetMapping("/cluster/tokens")
    void listTokens(HttpServletResponse response) throws IOException {
        tokens.requireAuthentication();
        send(tokens.list(), response);
    }

    @PutMapping(TOKEN)
    void putToken(@PathVariable("name") String name, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        TokenService.Author author = author(request);
        try (Reserved<Bytes> body = read(request)) {
            String json = JsonInput.text(body.get().array());
            TokenService.Stored stored = tokens.put(author, name, json, requestId(request, json));
            response.setStatus(stored.isNew() ? HttpServletResponse.SC_CREATED : HttpServletResponse.SC_OK);
            send(stored.entry(), response);
        }
    }

    @DeleteMapping(TOKEN)
    void revokeToken(@PathVariable("name") String name, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        boolean allowsSelf = Query.of(request).flag(Parameter.ALLOW_SELF);
        send(tokens.revoke(author(request), name, allowsSelf), response);
    }

    @GetMapping(POLICIES)
    void getPolicies(HttpServletResponse response) throws IOException {
        String yaml = policies.get();
        setVersion(yaml, response);
        send("application/yaml", yaml, response);
    }

    @PutMapping(POLICIES)
    void putPolicies(HttpServletRequest request, HttpServletResponse response) throws IOException {
        try (Reserved<Bytes> body = read(request)) {
            String yaml = JsonInput.text(body.get().array());
            Json result = policies.put(requester(request), yaml, options(request, yaml));
            setVersion(yaml, response);
            send(result, response);
        }
    }

    @DeleteMapping(POLICIES)
    void resetPolicies(HttpServletRequest request, HttpServletResponse response) throws IOException {
        policies.reset(requester(request), options(request, ""));
        send(new Json().put("prefixes", List.of()).put("warnings", List.of()), response);
    }

    private static PolicyService.Options options(HttpServletRequest request, String body) {
        Query query = Query.of(request);
        return new PolicyService.Options(EntityTags.conditions(request), query.flag(Parameter.PRUNE),
                request.getMethod().equals("PUT") && query.flag(Parameter.REPLACE_FILES), requestId(request, body));
    }

    /** Includes the body, so that a client that reuses its key for another change loses none. No key is refused. */
    private static Optional<String> requestId(HttpServletRequest request, String body) {
        return Optional.ofNullable(request.getHeader("Idempotency-Key")).filter(key -> !key.isEmpty())
                .map(key -> String.join("\n", key, request.getMethod(), request.getRequestURI(), body))
                .map(text -> TokenEntry.hashOf(text).substring(0, REQUEST_ID_DIGITS));
    }

    private TokenService.Author author(HttpServletRequest request) {
        tokens.requireAuthentication();
        return new TokenService.Author(requester(request), TokenEntry.hashOf(AuthorizationHeader.token(request)));
    }

    /** Unlike a transfer, a change also stops if its token expires while the body arrives. */
    private Requester requester(HttpServletRequest request) {
        Principal client = authorization.principal(request);
        return new Requester(client).whilePermitted(_ -> TokenAuthorization.requireAdmin(client, false))
                .until(ServedConnection.abandonment(request));
    }

    private Reserved<Bytes> read(HttpServletRequest request) throws IOException {
        BodyRules.requireLength(request);
        return new BodyReader(MAX_BODY_BYTES, admission).read(request);
    }

    private static void setVersion(String yaml, HttpServletResponse response) {
        Version version = PolicyService.versionOf(yaml);
        response.setHeader("ETag", EntityTags.of(version));
        response.setHeader("Kadmos-Version", version.text());
    }

    private static void send(Json body, HttpServletResponse response) throws IOException {
        send("application/json", body.toString(), response);
    }

    private static void send(String type, String text, HttpServletResponse response) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        response.setContentType(type);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }
}
