package io.kadmos.dht.channel;

import java.util.Map;

import io.kadmos.dht.id.Id;

/**
 * Tracks which wire version to use for each peer, based on the peer's latest datagram (protocol.md W5). A downgrade is
 * therefore detected with the peer's first datagram. The table holds only peers that support more than the oldest
 * version, at most the {@value #MAX_PEERS} most recently seen. All other peers are sent the oldest version, which every
 * peer supports.
 */
final class SpokenVersions {

    /** Equal to the session limit. */
    static final int MAX_PEERS = DatagramCipher.MAX_SESSIONS;

    private final WireVersions versions;
    private final Map<Id, Integer> newer = new LruMap<>(MAX_PEERS);

    SpokenVersions(WireVersions versions) {
        this.versions = versions;
    }

    /** Records the version byte of an authentic datagram that is not a replay. */
    void heard(Id peer, int versionByte) {
        int shared = versions.shared(versionByte);
        if (shared > versions.oldest()) {
            newer.put(peer, shared);
        } else {
            newer.remove(peer);
        }
    }

    /** The version byte of the next datagram to a peer, or to an unknown node if the id is zero. */
    int versionByteFor(Id peer) {
        return versions.versionByte(newer.getOrDefault(peer, versions.oldest()));
    }
}
