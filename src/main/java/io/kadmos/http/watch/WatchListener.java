package io.kadmos.http.watch;

import io.kadmos.dht.register.KeyChange;

/** Counts the events sent to subscribers. Called from any thread; must not block. */
public interface WatchListener {

    /** A client has been sent a change. */
    void sent(KeyChange.Kind kind);

    /** A pending change for a slow subscriber was replaced by a newer state of its key. */
    void folded();
}
