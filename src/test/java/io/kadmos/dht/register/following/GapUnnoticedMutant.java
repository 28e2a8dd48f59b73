package io.kadmos.dht.register.following;

/** A mutant: what a node did not tell, because it had started anew, counts as told. */
final class GapUnnoticedMutant {

    private GapUnnoticedMutant() {}

    static long told(Feed feed, long since) {
        return feed.told(Long.MAX_VALUE);
    }
}
