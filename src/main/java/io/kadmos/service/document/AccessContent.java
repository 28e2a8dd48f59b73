package io.kadmos.service.document;

import java.util.List;
import java.util.Optional;

import io.kadmos.access.TokenEntry;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.format.Json;

/**
 * The content of the {@link AccessDocument}, which is JSON.
 *
 * @param policies the YAML as it was sent; empty while each node uses its file
 */
record AccessContent(List<Token> tokens, Optional<String> policies) {

    /**
     * A stored token.
     *
     * @param isDelegated whether a JWT or session has written it, directly or through other tokens
     */
    record Token(TokenEntry entry, String createdBy, String createdAt, boolean isDelegated) {

        Json describe() {
            return entry.toJson().put("createdBy", createdBy).put("createdAt", createdAt);
        }
    }

    /** Leaves out revoked tokens, so that the next edit drops them. */
    static AccessContent of(AccessDocument document) {
        Json json = parse(document);
        return new AccessContent(json.list("tokens", Json.class).stream()
                .filter(each -> !document.revoked().containsKey(each.text("sha256")))
                .map(each -> new Token(TokenEntry.of(each), each.text("createdBy"), each.text("createdAt"),
                        each.isTrue("delegated")))
                .toList(), Optional.of(json.text("policies")).filter(text -> !text.isEmpty()));
    }

    static Json parse(AccessDocument document) {
        return Json.parse(document.content().isEmpty() ? "{}" : document.content())
                .orElseThrow(() -> new IllegalArgumentException("the content is not JSON"));
    }

    List<TokenEntry> entries() {
        return tokens.stream().map(Token::entry).toList();
    }

    Optional<Token> find(String sha256) {
        return tokens.stream().filter(each -> each.entry.sha256().equals(sha256)).findFirst();
    }

    String text(RecentRequests requests) {
        return new Json()
                .put("tokens", tokens.stream().map(each -> each.describe().put("delegated", each.isDelegated)).toList())
                .put("policies", policies.orElse(null))
                .put(RecentRequests.FIELD, requests.records().isEmpty() ? null : requests.records()).toString();
    }
}
