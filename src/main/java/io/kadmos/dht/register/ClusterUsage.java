package io.kadmos.dht.register;

import java.util.List;
import java.util.Map;

import io.kadmos.dht.record.PrefixUsage;

/**
 * A node's estimate of the cluster's usage per prefix (protocol.md P1). Immutable and thread-safe.
 *
 * @param prefixes empty until some node has counted its rows
 * @param evictions by prefix, how many values this node has evicted since it started
 * @param differingNodes the names of the live nodes whose policies are not those of this node
 * @param isInReserve whether some live node has no space left for caches
 * @param isLimitedByDisk whether caches had to shrink within the last day, because a disk was short of space
 * @param refusing the prefixes whose quota has refused a write through any live node within ten minutes
 */
public record ClusterUsage(Map<String, PrefixUsage> prefixes, Map<String, Long> evictions,
        List<String> differingNodes, boolean isInReserve, boolean isLimitedByDisk, List<String> refusing) {}
