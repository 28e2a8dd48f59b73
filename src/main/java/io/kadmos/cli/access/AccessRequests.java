package io.kadmos.cli.access;

import java.io.IOException;

import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/** The requests for the tokens and policies that a cluster stores. All of them are safe to retry. */
public record AccessRequests(Nodes nodes) {

    private static final String TOKENS = "/cluster/tokens";

    public Json listTokens() {
        return send(new Request("GET", TOKENS), "tokens");
    }

    public Json putToken(Json entry) {
        return send(ofToken("PUT", entry.text("name")).idempotent().header("Content-Type", "application/json")
                .body(Request.Body.of(Request.utf8(entry.toString()))), "sha256");
    }

    /** A delayed copy of a request with a name would also revoke a later token with that name. */
    public Json revoke(String nameOrHash) {
        return send(ofToken("DELETE", nameOrHash), "revoked");
    }

    private static Request ofToken(String method, String name) {
        TokenOptions.checkName(name);
        return new Request(method, TOKENS + "/" + name).slow();
    }

    /** Returns the response, which must have a field. */
    public Json send(Request request, String field) {
        return nodes.send(request, response -> supported(response).jsonWith(field));
    }

    static Response supported(Response response) throws IOException {
        if (response.problemType().equals("/problems/unknown-path")) {
            throw new Response.TooOld("stored tokens and policies", "0.7.0");
        }
        return response;
    }
}
