package io.kadmos.http.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.ClusterUsage;
import io.kadmos.service.ClusterService;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.policy.PolicyEnforcer;

/** {@code /cluster/usage}: the policies of this node, and what their prefixes use in the whole cluster. */
@RestController
final class UsageController {

    private final ClusterService cluster;
    private final PolicyEnforcer policies;

    UsageController(ClusterService cluster, PolicyEnforcer policies) {
        this.cluster = cluster;
        this.policies = policies;
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record UsageView(String policiesHash, @Nullable String fileError, List<String> differingNodes,
            boolean cacheReserveReached, boolean cachesLimitedByDisk, List<PrefixView> prefixes) {}

    /**
     * The counts are null until some node has counted the prefix.
     *
     * @param formerCacheBytes of the values that expire and were written while the prefix was a cache; null if none
     * @param refusing true if its quota has refused a write within ten minutes; otherwise null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PrefixView(String prefix, List<String> policy, @Nullable Long keys, @Nullable Long bytes,
            @Nullable Long limit, @Nullable Long unevictableBytes, @Nullable Long formerCacheBytes,
            @Nullable Boolean refusing) {

        static PrefixView of(Policy policy, ClusterUsage all) {
            Optional<PrefixUsage> usage = Optional.ofNullable(all.prefixes().get(policy.prefix()));
            return new PrefixView(policy.prefix(), policy.options(), usage.map(PrefixUsage::keys).orElse(null),
                    usage.map(PrefixUsage::bytes).orElse(null), policy.limitBytes() == 0 ? null : policy.limitBytes(),
                    usage.filter(_ -> policy.isCache()).map(each -> each.bytes() - each.evictableBytes()).orElse(null),
                    usage.filter(_ -> !policy.isCache()).map(PrefixUsage::evictableBytes).filter(bytes -> bytes > 0)
                            .orElse(null),
                    (policy.quotaBytes() > 0 && all.refusing().contains(policy.prefix())) ? true : null);
        }
    }

    @GetMapping("/cluster/usage")
    UsageView usage() {
        Policies inForce = policies.policies();
        ClusterUsage usage = cluster.usage();
        return new UsageView(HexFormat.of().toHexDigits(inForce.hash()), policies.fileError().orElse(null),
                usage.differingNodes(),
                usage.isInReserve() && inForce.all().stream().anyMatch(Policy::isCache), usage.isLimitedByDisk(),
                inForce.all().stream().map(each -> PrefixView.of(each, usage)).toList());
    }
}
