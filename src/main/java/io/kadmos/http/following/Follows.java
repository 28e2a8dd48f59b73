package io.kadmos.http.following;

import io.kadmos.dht.register.Followed;
import io.kadmos.dht.register.Follower;
import io.kadmos.dht.register.Following;

/** Subscribes to key changes from a resume position. Thread-safe. */
@FunctionalInterface
public interface Follows {

    /** Starts a subscription. The subscriber is called on the event loop. */
    Following follow(Followed keys, long since, Follower follower);
}
