package io.kadmos.dht.register.watch;

/** Mutant: changes that a node did not report because it restarted are treated as reported. */
final class GapUnnoticedMutant {

    private GapUnnoticedMutant() {}

    static long reported(Feed feed, long since) {
        return feed.reported(Long.MAX_VALUE);
    }
}
