package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

import io.kadmos.access.TokenEntry;
import io.kadmos.format.Json;

/** The model of what the cluster stores, and of how that combines with the node's files. It predicts each status. */
final class StoredAccess {

    private final ModelNode node;
    private final Map<String, Tokens.Token> stored = new TreeMap<>();
    private final Set<String> revoked = new HashSet<>();
    private final List<String> auditOutcomes = new ArrayList<>();
    private Tokens tokensFile = Tokens.NONE;
    private PolicyFile policiesFile = PolicyFile.NONE;
    /** Null while the file applies. */
    private PolicyFile storedPolicies;
    private String etag = "\"none\"";

    StoredAccess(ModelNode node) {
        this.node = node;
    }

    void replace(Tokens file) {
        tokensFile = file;
    }

    void replace(PolicyFile file) {
        policiesFile = file;
    }

    /** Within a run, a name stands for one hash. */
    Tokens tokens() {
        Map<String, Tokens.Token> valid = new TreeMap<>(stored);
        tokensFile.others().forEach(each -> valid.putIfAbsent(each.name(), each));
        valid.keySet().removeAll(revoked);
        return new Tokens(List.copyOf(valid.values()));
    }

    PolicyFile policies() {
        return storedPolicies == null ? policiesFile : storedPolicies;
    }

    /** Sends the request of a step, checks its status and what the node reports afterwards, and returns the status. */
    int apply(Step.Administer step) {
        int status = switch (step) {
            case Step.AddToken(var token) -> add(token);
            case Step.Revoke(var name, var byHash) -> revoke(name, byHash);
            case Step.StorePolicies change -> store(change);
        };
        auditOutcomes.add(status < 300 ? "applied" : "not-applied");
        List<String> listed = Json.parse(node.administer("GET", "tokens", "").body()).orElseThrow()
                .list("tokens", Json.class).stream().filter(each -> !each.text("name").equals(Tokens.ADMIN))
                .map(StoredAccess::summary).toList();
        require(listed.equals(tokens().others().stream().map(each -> summary(each.entry(node.tokenSuffix())
                .put("source", stored.containsKey(each.name()) ? "cluster" : "file"))).toList()),
                "exactly the valid tokens are listed", listed);
        HttpResponse<String> read = node.administer("GET", "policies", "");
        require(storedPolicies == null ? read.statusCode() == 404 : read.body().equals(storedPolicies.toString()),
                "the stored policies are returned as they were sent", read.body());
        etag = read.headers().firstValue("ETag").orElse(etag);
        return status;
    }

    private static String summary(Json token) {
        return token.text("name") + " " + token.text("source") + " " + token.list("rules", Json.class);
    }

    private int add(Tokens.Token token) {
        int expected = 409;
        if (!revoked.contains(token.name()) && (stored.containsKey(token.name()) || !isValid(token.name()))) {
            expected = stored.put(token.name(), token) == null ? 201 : 200;
        }
        return expect(expected,
                node.administer("PUT", "tokens/" + token.name(), token.entry(node.tokenSuffix()).toString()));
    }

    /** The revocations of earlier runs have the same names, so a token that is not valid is named by its hash. */
    private int revoke(String name, boolean byHash) {
        String target = byHash || !isValid(name) ? TokenEntry.hashOf(Tokens.textOf(name, node.tokenSuffix())) : name;
        revoked.add(name);
        return expect(name.equals(Tokens.ADMIN) ? 409 : 200, node.administer("DELETE", "tokens/" + target, ""));
    }

    private boolean isValid(String name) {
        return tokens().others().stream().anyMatch(each -> each.name().equals(name));
    }

    private int store(Step.StorePolicies step) {
        int expected = Objects.equals(step.policies(), storedPolicies) ? 200 : statusOfChange(step);
        storedPolicies = expected == 200 ? step.policies() : storedPolicies;
        String[] header = switch (step.condition()) {
            case NONE -> new String[0];
            case ABSENT -> new String[]{"If-None-Match", "*"};
            case CURRENT -> new String[]{"If-Match", etag};
            case STALE -> new String[]{"If-Match", "0".repeat(32)};
        };
        return expect(expected, node.administer(step.policies() == null ? "DELETE" : "PUT",
                "policies?prune=" + step.prunes()
                        + (step.policies() == null ? "" : "&replaceFiles=" + step.replacesFiles()),
                Objects.toString(step.policies(), ""), header));
    }

    private int statusOfChange(Step.StorePolicies step) {
        Request.Condition holding = storedPolicies == null ? Request.Condition.ABSENT : Request.Condition.CURRENT;
        if (step.condition() != Request.Condition.NONE && step.condition() != holding) {
            return 412;
        }
        boolean drops = !prefixes(step.policies() == null ? PolicyFile.NONE : step.policies())
                .containsAll(prefixes(policies()));
        return (drops && !step.prunes()) || (storedPolicies == null && !step.replacesFiles()) ? 409 : 200;
    }

    private static List<String> prefixes(PolicyFile file) {
        return file.all().stream().flatMap(each -> each.type() == PolicyFile.Mode.HISTORY
                ? Stream.of(each.prefix(), PolicyFile.ARCHIVE)
                : Stream.of(each.prefix())).toList();
    }

    private static int expect(int status, HttpResponse<String> response) {
        require(response.statusCode() == status, "a change of tokens or policies has the predicted status",
                status + " but " + response.statusCode() + " " + response.body());
        return status;
    }

    /** Checks and removes the audit lines of the changes since the last call. */
    void takeLines(List<JsonNode> audit) {
        List<JsonNode> own = audit.stream().filter(line -> !line.path("operation").asString("").equals("GET")
                && line.path("path").asString("").matches("/cluster/(tokens/.*|policies)")).toList();
        require(own.stream().map(line -> line.path("outcome").asString()).toList().equals(auditOutcomes),
                "each change of tokens or policies has one audit line with its outcome", own);
        audit.removeAll(own);
        auditOutcomes.clear();
    }
}
