package io.kadmos.service.policy;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.PrefixRules;

/** The policies that are in force, in the order of their prefixes, none of which contains another. Immutable. */
public record Policies(List<Policy> all) {

    public static final Policies NONE = new Policies(List.of());

    public Policies {
        all = all.stream().sorted(Comparator.comparing(Policy::prefix)).toList();
    }

    /**
     * Reads the text of a policies file.
     *
     * @throws IllegalArgumentException with the line and the cause
     */
    public static Policies parse(String yaml) {
        return PoliciesFormat.parse(yaml);
    }

    /** The policy of a key; null if it has none. */
    public @Nullable Policy of(Key key) {
        for (Policy each : all) {
            if (key.text().startsWith(each.prefix())) {
                return each;
            }
        }
        return null;
    }

    /** Whether a key is the record of a deletion in a history. Listings and change streams leave those out. */
    public boolean isHidden(String name) {
        return DeletionRecord.isName(name)
                && all.stream().anyMatch(each -> each.isArchive() && name.startsWith(each.prefix()));
    }

    /** Equal for files with the same meaning, and 0 without policies. Nodes of different versions compare it. */
    public long hash() {
        String text = all.stream()
                .flatMap(each -> Stream.of(each.prefix(), each.cacheBytes(), each.quotaBytes(),
                        String.valueOf(each.writeOnceExcept()), String.valueOf(each.defaultTtl()),
                        each.history() == null ? "" : text(each.history())))
                .map(Object::toString).collect(Collectors.joining("\n"));
        return all.isEmpty() ? 0 : Id.ofKey(text.getBytes(StandardCharsets.UTF_8)).high();
    }

    private static String text(Policy.History history) {
        return history.prefix() + history.keep() + (history.maxBytes() == 0 ? "" : " " + history.maxBytes());
    }

    /** What the replicas need to know about the policies. */
    public PrefixRules rules(double cacheReserve) {
        SortedMap<String, Long> cacheSizes = new TreeMap<>();
        all.forEach(each -> cacheSizes.put(each.prefix(), each.cacheBytes()));
        return new PrefixRules(hash(), cacheSizes, cacheReserve);
    }

    /** For the log. */
    @Override
    public String toString() {
        return "prefixes=%d hash=%016x".formatted(all.size(), hash());
    }
}
