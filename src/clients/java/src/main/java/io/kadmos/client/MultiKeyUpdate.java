package io.kadmos.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;

/**
 * A read-modify-write of several keys. One transaction reads the keys. A second writes those that the function has
 * changed, under the condition that all keys are unchanged, because the function may depend on any of them. After a 412
 * it starts again with a new {@code Idempotency-Key}, which is safe because the 412 of a {@link Transaction} is final.
 */
final class MultiKeyUpdate {

    private final Nodes nodes;
    private final @Nullable Lease guard;
    private final List<String> keys;

    MultiKeyUpdate(Nodes nodes, @Nullable Lease guard, List<String> keys) {
        this.guard = guard;
        this.nodes = nodes;
        this.keys = keys.stream().distinct().toList();
    }

    /** Returns the texts of the keys that exist after the update. */
    Map<String, String> run(Consumer<Map<String, String>> function) {
        Deadline deadline = nodes.deadlineAfter(Nodes.RETRY_WINDOW);
        for (int conflicts = 1; !deadline.hasPassed(); conflicts++) {
            Map<String, Entry> current = read();
            Map<String, String> edited = new LinkedHashMap<>();
            current.forEach((key, entry) -> edited.put(key, entry.text()));
            function.accept(edited);
            Map<String, String> wanted = Collections.unmodifiableMap(new LinkedHashMap<>(edited));
            if (write(current, wanted)) {
                return wanted;
            }
            Update.pauseAfter(conflicts);
        }
        throw new ClientFailure("the update of " + String.join(", ", keys) + " did not succeed within nine minutes");
    }

    private Map<String, Entry> read() {
        Map<String, Entry> current = new LinkedHashMap<>();
        Transaction.run(nodes, guard, keys.stream().map(Operation::get).toList())
                .forEach(result -> result.entry().ifPresent(entry -> current.put(entry.key(), entry)));
        return current;
    }

    /** Returns false if a key has changed. */
    private boolean write(Map<String, Entry> current, Map<String, String> wanted) {
        List<Operation> writes = changes(current, wanted);
        if (writes.isEmpty()) {
            return true;
        }
        try {
            Transaction.run(nodes, guard,
                    Stream.concat(keys.stream().map(key -> unchanged(key, current)), writes.stream()).toList());
            return true;
        } catch (ClientFailure failure) {
            if (failure.status() != 412 || failure.type().equals(Lease.LOST) || failure.isOutcomeUnknown()) {
                throw failure;
            }
            return false;
        }
    }

    private List<Operation> changes(Map<String, Entry> current, Map<String, String> wanted) {
        Map<String, String> rest = new HashMap<>(wanted);
        if (rest.containsValue(null)) {
            throw ClientFailure.invalid("a value must not be null; remove a key from the map to delete it");
        }
        List<Operation> writes = new ArrayList<>();
        for (String key : keys) {
            Entry entry = current.get(key);
            String text = rest.remove(key);
            if (text == null && entry != null) {
                writes.add(Operation.delete(key));
            } else if (text != null && entry == null) {
                writes.add(Operation.put(key, text));
            } else if (text != null && entry != null && !text.equals(entry.text())) {
                writes.add(Operation.replace(entry, text));
            }
        }
        if (!rest.isEmpty()) {
            throw ClientFailure.invalid("the function must change only the keys of the update, not " + rest.keySet());
        }
        return writes;
    }

    private static Operation unchanged(String key, Map<String, Entry> current) {
        Entry entry = current.get(key);
        return Operation.check(key, entry == null ? WriteOption.ifAbsent() : WriteOption.ifMatch(entry.etag()));
    }
}
