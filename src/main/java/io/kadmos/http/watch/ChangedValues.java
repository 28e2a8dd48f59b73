package io.kadmos.http.watch;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.access.Action;
import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.problem.Problem;
import io.kadmos.service.ListedValues;

/** Adds the values to the changes of one stream. Not thread-safe; blocks. */
final class ChangedValues {

    private static final Logger LOG = LoggerFactory.getLogger(ChangedValues.class);

    private final SharedReads reads;
    private final Principal principal;
    /** The keys whose last event was newer than its change. Another change follows for each, so they are few. */
    private final Set<Key> ahead = new HashSet<>();
    private long notBefore;
    private boolean hasListed;

    ChangedValues(SharedReads reads, Principal principal) {
        this.reads = reads;
        this.principal = principal;
        this.notBefore = reads.now();
    }

    /** Excludes all reads so far, because the client has received a listing that may be newer. */
    void listed() {
        hasListed = true;
        notBefore = reads.now();
    }

    /**
     * The event for a change, whose state may be newer than the change. It has no body if the value is too large or
     * cannot be read now. It is empty if the key has since been removed or created again, which a later change reports.
     *
     * @throws Problem if the read fails, and the client may already have a newer state. The stream must end then; a
     *     resumed one begins with the latest state of the key
     */
    Optional<KeyChange> eventOf(KeyChange change) {
        Found changed = change.value();
        boolean mayBeOutdated = ahead.contains(change.key());
        if (!mayBeOutdated && (changed == null || changed.bytes() > ListedValues.MAX_VALUE_BYTES)) {
            return Optional.of(change);
        }
        Optional<Found> current;
        try {
            current = reads.read(change.key(), changed == null ? null : changed.version(), notBefore);
        } catch (Problem e) {
            if (mayBeOutdated || hasListed) {
                throw e;
            }
            LOG.debug("omitting the value of a change event: {}", e.getMessage());
            return Optional.of(change);
        }
        principal.require(Action.READ, change.key());
        if (current.map(Found::version).equals(Optional.ofNullable(changed).map(Found::version))) {
            ahead.remove(change.key());
        } else if (current.isPresent()) {
            ahead.add(change.key());
        }
        return changed == null
                ? Optional.of(change).filter(_ -> current.isEmpty())
                : current.map(found -> new KeyChange(change.key(), change.kind(), found, change.position()));
    }
}
