package io.kadmos.cli.sync;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.client.internal.Request;

/**
 * Decides which changes of a prefix fit into one transaction, and divides more by folders.
 *
 * @param hasHistory whether a key is under a history
 */
record TransactionLimits(String prefix, Predicate<String> hasHistory) {

    static final int MAX_KEYS = 128;
    static final int MAX_BYTES = 512 << 10;

    /** A larger value is stored in chunks. */
    private static final int MAX_RECORD_BYTES = 1 << 20;
    /** A transaction writes the values that it locks again, and a slow machine can fail at twice this size. */
    private static final int MAX_LOCKED_BYTES = 16 << 20;

    /** The limit for which a node would refuse the changes, if there is one. A single change needs no transaction. */
    Optional<String> exceededBy(List<Change> changes) {
        if (changes.size() <= 1) {
            return Optional.empty();
        }
        if (changes.size() > MAX_KEYS) {
            return Optional.of("a transaction has at most " + MAX_KEYS + " keys, but " + changes.size() + " differ");
        }
        long total = changes.stream().mapToLong(this::bytes).sum();
        if (total > MAX_BYTES) {
            return Optional.of("a transaction has at most 512 KiB, but the changes have " + Sizes.format(total));
        }
        return changes.stream().filter(change -> presentBytes(change) > MAX_RECORD_BYTES).map(Change::name)
                .filter(name -> hasHistory.test(prefix + name)).findFirst()
                .map(name -> "under a history, a transaction replaces values of at most 1 MiB, but " + name
                        + " is larger");
    }

    /** A node counts the key twice, for its condition and for its operation. */
    long bytes(Change change) {
        return 2L * Request.utf8(prefix + change.name()).length
                + (change.wanted() == null ? 0 : change.wanted().bytes());
    }

    private static long presentBytes(Change change) {
        return change.present() == null ? 0 : change.present().bytes();
    }

    /** Whether the changes are within the limits, and would not take too long. */
    boolean fit(List<Change> changes) {
        return exceededBy(changes).isEmpty() && changes.stream().mapToLong(TransactionLimits::presentBytes)
                .filter(bytes -> bytes <= MAX_RECORD_BYTES).sum() <= MAX_LOCKED_BYTES;
    }

    /**
     * Divides changes into groups that take effect at once: the largest folders that fit, each with all below it. The
     * files directly in a larger folder are one group if they fit, and otherwise one group each.
     */
    List<List<Change>> groups(List<Change> changes) {
        return groups(changes, 0).toList();
    }

    private Stream<List<Change>> groups(List<Change> changes, int folderLength) {
        if (fit(changes)) {
            return Stream.of(changes);
        }
        return changes.stream()
                .collect(Collectors.groupingBy(
                        change -> change.name().substring(0, change.name().indexOf('/', folderLength) + 1),
                        LinkedHashMap::new, Collectors.toList()))
                .entrySet().stream()
                .flatMap(folder -> folder.getKey().isEmpty() && !fit(folder.getValue())
                        ? folder.getValue().stream().map(List::of)
                        : groups(folder.getValue(), folder.getKey().length()));
    }
}
