package io.kadmos.service.policy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.Results;
import io.kadmos.service.store.RetryPolicy;

/**
 * The write of the key that records a deletion in a history (protocol.md P5). That key lies beside the copies, is named
 * after the version of the deletion, and links to the deleted version. The deletion has already succeeded, so the write
 * is retried in the background, and cannot fail the request. A record without a link is that of a trim, which has
 * deleted the copies before its version.
 */
record DeletionRecord(Thread writer) {

    private static final Logger LOG = LoggerFactory.getLogger(DeletionRecord.class);
    private static final String NAME = "/deleted-";
    private static final int VERSION_DIGITS = 32;
    private static final RetryPolicy RETRIES = new RetryPolicy(Duration.ofSeconds(30));
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    static boolean isName(String key) {
        int start = key.length() - VERSION_DIGITS;
        return key.startsWith(NAME, start - NAME.length()) && Version.parse(key.substring(start)).isPresent();
    }

    /** What the names of all records of a key begin with. */
    static String prefixIn(String folder) {
        return folder + NAME.substring(1);
    }

    /**
     * Starts to write a record.
     *
     * @param longKey the deleted key if its folder has only the start of it, and otherwise empty
     */
    static DeletionRecord start(KeyOperations store, Policy.History history, String folder, KeyWrite deletion,
            String longKey) {
        return new DeletionRecord(Thread.ofVirtual().inheritInheritableThreadLocals(false).start(() -> {
            try {
                RETRIES.retry(() -> write(store, history, folder, deletion, longKey));
            } catch (Problem | InterruptedException e) {
                LOG.warn("cannot record a deletion in the history {}, so a revert may report its key as unknown: {}",
                        history.prefix(), e.getMessage());
            }
        }));
    }

    /**
     * Writes a record once.
     *
     * @throws Problem if that fails
     */
    static Written write(KeyOperations store, Policy.History history, String folder, KeyWrite deletion,
            String longKey) {
        Body body = new Body(Marks.parse("text/plain").after(deletion.previous()).stored(),
                Bytes.wrap(longKey.getBytes(StandardCharsets.UTF_8)));
        Key key = Key.of(prefixIn(folder) + deletion.version().text());
        return new Results(Body.MAX_VALUE_BYTES).written(ValueHistory.writeKept(history,
                options -> store.begin(new ClientWrite(Requester.NODE, key, ClientWrite.Kind.PUT, options,
                        new ClientWrite.Put(body))).await()),
                true);
    }

    /** Waits briefly, so that the client's next request usually finds the records. */
    static void await(List<DeletionRecord> records) {
        long endNanos = System.nanoTime() + MAX_WAIT.toNanos();
        try {
            for (DeletionRecord record : records) {
                var _ = record.writer.join(Duration.ofNanos(endNanos - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
