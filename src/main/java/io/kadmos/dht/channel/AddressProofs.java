package io.kadmos.dht.channel;

import java.util.Map;

import io.kadmos.dht.id.Endpoint;

/**
 * Tracks which addresses have been validated since this node started (protocol.md W15). After a restart, a previously
 * captured datagram decrypts again, whatever its source address. An address therefore counts as a peer's only once it
 * has sent something that cannot be a replay: the response to a request that this node sent to that address.
 *
 * <p>
 * Until then, this node replies with at most {@value #FACTOR} times the bytes received from the address. Messages that
 * this node initiates are neither limited nor counted: no datagram triggered them, and two nodes with heavy loss
 * between them would otherwise exhaust their allowance and fall silent. Event loop only.
 */
final class AddressProofs {

    /** The anti-amplification factor of QUIC (RFC 9000 §8): a response may be somewhat larger than its request. */
    static final int FACTOR = 3;
    /** The size of each table, equal to the session limit. The least recently seen address is evicted first. */
    static final int MAX_ADDRESSES = DatagramCipher.MAX_SESSIONS;

    /** Kept separate from unvalidated addresses, so that no number of those can evict a peer. */
    private final Map<Endpoint, Boolean> proven = new LruMap<>(MAX_ADDRESSES);
    private final Map<Endpoint, Account> unproven = new LruMap<>(MAX_ADDRESSES);

    /** How many more bytes this node may reply with. */
    private static final class Account {
        private long credit;
    }

    /** Whether the address has sent datagrams since startup but has not been validated. */
    boolean isUnverified(Endpoint address) {
        return unproven.containsKey(address);
    }

    /** Whether the address has responded to a request since startup. */
    boolean isProven(Endpoint address) {
        return proven.containsKey(address);
    }

    /** Records an authentic datagram. Returns whether its source address is validated. */
    boolean received(Endpoint from, int bytes) {
        if (proven.get(from) != null) {
            return true;
        }
        unproven.computeIfAbsent(from, _ -> new Account()).credit += (long) FACTOR * bytes;
        return false;
    }

    /** Whether a reply of this size is within the address's allowance. If it is, the bytes are deducted. */
    boolean allow(Endpoint to, int bytes) {
        Account account = unproven.get(to);
        if (account == null) {
            return true;
        }
        if (account.credit < bytes) {
            return false;
        }
        account.credit -= bytes;
        return true;
    }

    /** Marks an address as validated because it responded to a request sent to it. */
    void prove(Endpoint address) {
        unproven.remove(address);
        proven.put(address, true);
    }
}
