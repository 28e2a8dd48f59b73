package io.kadmos.service.document;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.stereotype.Component;

import io.kadmos.access.PrefixMistakes;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.format.Json;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.ClusterService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.Policy;

/** Reads and replaces the stored policies. Each method throws a {@link Problem} if it fails. Thread-safe; blocks. */
@Component
public final class PolicyService {

    private final AccessEditor editor;
    private final AccessInForce inForce;
    private final ClusterService cluster;

    PolicyService(AccessEditor editor, AccessInForce inForce, ClusterService cluster) {
        this.editor = editor;
        this.inForce = inForce;
        this.cluster = cluster;
    }

    /**
     * What a change requires, and what it may do.
     *
     * @param prunes whether a prefix that is in force may be dropped
     * @param replacesFiles whether the nodes' files may lose their effect
     * @param requestId identifies a request with an idempotency key, and its repetitions
     */
    public record Options(Conditions conditions, boolean prunes, boolean replacesFiles, Optional<String> requestId) {}

    /** The ETag depends only on the text, so a change of the tokens fails no condition. */
    public static Version versionOf(String yaml) {
        Id hash = Id.ofKey(yaml.getBytes(StandardCharsets.UTF_8));
        return new Version(hash.high(), hash.middle());
    }

    /** The YAML as it was stored. */
    public String get() {
        return AccessContent.of(editor.document()).policies().orElseThrow(() -> new Problem(Kind.ACCESS_NOT_FOUND,
                "the cluster stores no policies, so each node uses its file if it has one; see kadmos usage"));
    }

    /** Stores policies, and returns their prefixes and what is probably a mistake. */
    public Json put(Requester author, String yaml, Options options) {
        Policies next = AccessEditor.parse(() -> Policies.parse(yaml));
        Policies before = effective(replace(author, "store policies " + next, Optional.of(yaml), options).policies());
        List<String> warnings = new ArrayList<>(PrefixMistakes.quoting(prefixes(next)));
        before.all().forEach(old -> next.all().stream().filter(each -> each.prefix().equals(old.prefix()))
                .forEach(now -> warnings.addAll(lostProtections(old, now))));
        return new Json().put("prefixes", prefixes(next)).put("warnings", warnings);
    }

    private static List<String> lostProtections(Policy before, Policy after) {
        List<String> lost = new ArrayList<>();
        if (before.writeOnceExcept() != null && after.writeOnceExcept() == null) {
            lost.add(before.prefix() + " is no longer write-once");
        }
        if (before.history() != null && after.history() == null) {
            lost.add(before.prefix() + " no longer keeps a history");
        }
        return lost;
    }

    /** Makes each node use its file again. */
    public void reset(Requester author, Options options) {
        replace(author, "reset policies", Optional.empty(), options);
    }

    private AccessContent replace(Requester author, String action, Optional<String> next, Options options) {
        return editor.edit(author, options.requestId, action, document -> {
            AccessContent content = AccessContent.of(document);
            if (!content.policies().equals(next)) { // or the retry of a change would fail its own condition
                check(content.policies(), next, options);
            }
            return new AccessContent(content.tokens(), next);
        });
    }

    private void check(Optional<String> current, Optional<String> next, Options options) {
        Optional<Version> version = current.map(PolicyService::versionOf);
        if (!options.conditions.hold(version)) {
            throw Outcomes.preconditionFailed(new PreconditionFailed(version))
                    .withDetail("the stored policies do not satisfy If-Match or If-None-Match; read them again");
        }
        boolean hasUnknownFiles = current.isEmpty() && !cluster.usage().differingNodes().isEmpty();
        if (current.isEmpty() && !options.replacesFiles && (inForce.filePolicies().isPresent() || hasUnknownFiles)) {
            throw new Problem(Kind.ACCESS_CONFLICT, "a node has a policies file, whose later edits would have no"
                    + " effect; to store policies nevertheless, add --replace-files (?replaceFiles)");
        }
        List<String> dropped = new ArrayList<>(prefixes(effective(current)));
        // After a reset, each node uses its own file, which may lack what the file of this node has.
        next.map(Policies::parse).map(PolicyService::prefixes).ifPresent(dropped::removeAll);
        if (hasUnknownFiles && !options.prunes) {
            throw new Problem(Kind.ACCESS_CONFLICT, "the policies files of the nodes differ, so prefixes that this node"
                    + " does not know may lose their policy; to accept that, add --prune (?prune)");
        }
        if (!dropped.isEmpty() && !options.prunes) {
            throw new Problem(Kind.ACCESS_CONFLICT, "these prefixes would lose their policy"
                    + (next.isEmpty() ? " on each node whose file lacks them: " : ": ")
                    + String.join(", ", dropped) + "; to accept that, add --prune (?prune)");
        }
    }

    private Policies effective(Optional<String> stored) {
        return stored.map(Policies::parse).or(inForce::filePolicies).orElse(Policies.NONE);
    }

    private static List<String> prefixes(Policies policies) {
        return policies.all().stream().map(Policy::prefix).toList();
    }
}
