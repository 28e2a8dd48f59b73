package io.kadmos.http.following;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;

import io.kadmos.dht.register.Followed;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.http.Admission;
import io.kadmos.http.access.ClientNetwork;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.connection.OpenAnswer;
import io.kadmos.http.problem.Problem;

/**
 * A client that is sent changes as they happen. It has a thread only while it is sent something. Callable from any
 * thread; none holds its lock for long.
 */
final class KeyStream implements FollowerPlaces.Client, OpenAnswer.Writer {

    private static final Logger LOG = LoggerFactory.getLogger(KeyStream.class);
    /** So many changes are sent at a time. */
    private static final int BATCH = 16;
    /** After so many seconds without an event the client is sent its position: proxies end silent connections at 60. */
    private static final int QUIET_TICKS = 20;

    private final Parts parts;
    private final Followed keys;
    private final boolean hasValues;
    private final KeyAccess.Client client;
    private final List<String> readable;

    private final Telling telling;
    private @Nullable OpenAnswer answer;
    private int quietTicks;
    private boolean isBusy = true;
    private boolean isOver;

    /** What all streams share. */
    @Component
    record Parts(Follows follows, @Qualifier("streamingFollowers") FollowerPlaces followers, Messages messages,
            Admission room, FollowListener listener) {}

    /** Sends something to the client. */
    @FunctionalInterface
    private interface Step {

        void run() throws IOException;
    }

    /**
     * A stream that has not begun.
     *
     * @param readable what the client may read; the stream ends when that is no longer so
     */
    KeyStream(Parts parts, Followed keys, boolean hasValues, KeyAccess.Client client, List<String> readable) {
        this.parts = parts;
        this.keys = keys;
        this.hasValues = hasValues;
        this.client = client;
        this.readable = readable;
        this.telling = new Telling(parts.room(), parts.listener()::folded, this::wake);
    }

    /** Begins to hear of changes, and waits until none is missed. @throws Problem if that cannot be, or not in time */
    void begin(long since, Duration deadline) {
        telling.begin(parts.follows(), keys, since);
        telling.awaitLive(deadline);
    }

    @Override
    public ClientNetwork network() {
        return client.network();
    }

    @Override
    public synchronized void opened(OpenAnswer opened) {
        answer = opened;
        if (isOver) {
            opened.close();
        } else {
            send(opened, () -> opened.write(Messages.greeting(telling.position())));
        }
    }

    /** Called when something has happened, also before the answer is open. */
    private synchronized void wake() {
        if (!isBusy && answer != null) {
            send(answer, () -> {});
        }
    }

    @Override
    public synchronized void ticked() {
        quietTicks++;
        if (!isBusy && quietTicks >= QUIET_TICKS && answer != null) {
            OpenAnswer open = answer;
            send(open, () -> {
                requireRights();
                open.write(Messages.position(telling.position()));
            });
        }
    }

    /** Sends something, and then all changes that there are. */
    private void send(OpenAnswer open, Step first) {
        isBusy = true;
        quietTicks = 0;
        Thread.startVirtualThread(() -> {
            try {
                first.run();
                for (List<KeyChange> next = next(open); !next.isEmpty(); next = next(open)) {
                    send(open, next);
                }
            } catch (IOException e) {
                LOG.debug("a follower has left, or took nothing for too long: {}", e.getMessage());
                open.cut();
            } catch (Problem e) {
                LOG.debug("a follower may not go on: {}", e.getMessage());
                open.close();
            } catch (RuntimeException e) { // the edge of the thread
                LOG.error("a follower could not be told of a change", e);
                open.close();
            }
        });
    }

    private synchronized List<KeyChange> next(OpenAnswer open) {
        List<KeyChange> next = telling.take(hasValues ? 1 : BATCH);
        if (next.isEmpty()) {
            isBusy = false;
            if (telling.hasEnded()) {
                open.close();
            }
        }
        return next;
    }

    private void send(OpenAnswer open, List<KeyChange> changes) throws IOException {
        requireRights();
        boolean isTold = true;
        if (hasValues) {
            isTold = parts.messages().sendWithValue(changes.getFirst(), open::write);
        } else {
            open.write(parts.messages().of(changes));
        }
        telling.sent(changes.getLast());
        if (isTold) {
            changes.forEach(change -> parts.listener().told(change.kind()));
        } else {
            parts.listener().folded();
        }
    }

    /** The client may read what it could read at the beginning. @throws Problem if it may not, or may read more */
    private void requireRights() {
        if (!client.readable().equals(readable)) {
            throw new Problem(Problem.Kind.FORBIDDEN, "its token has other rights than before");
        }
    }

    @Override
    public synchronized void letGo() {
        isOver = true;
        telling.end();
        if (answer != null) {
            answer.close();
        }
    }

    @Override
    public void ended() {
        synchronized (this) {
            isOver = true;
            telling.end();
        }
        parts.followers().leave(this);
    }
}
