package io.kadmos.dht.channel;

import java.util.Map;

import io.kadmos.dht.id.Endpoint;

/**
 * Which addresses have proven themselves since this node started (protocol.md W15). A datagram that was recorded before
 * opens again after a start, wherever it comes from. So an address counts as a peer's only when something came from
 * there that nothing recorded can be: the answer to a question that this node sent there. Until then this node replies
 * with at most {@value #FACTOR} times the bytes that came from it. What this node sends of its own accord is neither
 * bounded nor counted: no datagram made it send, and two nodes between which much was lost would else have nothing left
 * to say. Event loop only.
 */
final class AddressProofs {

    /** As in QUIC (RFC 9000 §8): an answer may be longer than its question, but makes no attack larger. */
    static final int FACTOR = 3;
    /** As many as there are sessions, in either table; the address heard least recently is dropped first. */
    static final int MAX_ADDRESSES = DatagramCipher.MAX_SESSIONS;

    /** Apart from the strangers, so that any number of these displaces no peer. */
    private final Map<Endpoint, Boolean> proven = new LruMap<>(MAX_ADDRESSES);
    private final Map<Endpoint, Account> strangers = new LruMap<>(MAX_ADDRESSES);

    /** How many more bytes this node may reply with. */
    private static final class Account {
        private long credit;
    }

    /** Whether something came from an address since the start, and nothing that proves it. */
    boolean isStranger(Endpoint address) {
        return strangers.containsKey(address);
    }

    /** Whether an address has answered a question since the start. */
    boolean isProven(Endpoint address) {
        return proven.containsKey(address);
    }

    /** Notes an authentic datagram. Returns whether its address has proven itself. */
    boolean received(Endpoint from, int bytes) {
        if (proven.get(from) != null) {
            return true;
        }
        strangers.computeIfAbsent(from, _ -> new Account()).credit += (long) FACTOR * bytes;
        return false;
    }

    /** Whether this node may reply to an address with so many bytes; if so, they count as sent. */
    boolean allow(Endpoint to, int bytes) {
        Account account = strangers.get(to);
        if (account == null) {
            return true;
        }
        if (account.credit < bytes) {
            return false;
        }
        account.credit -= bytes;
        return true;
    }

    /** An address has answered a question that was sent there. */
    void prove(Endpoint address) {
        strangers.remove(address);
        proven.put(address, true);
    }
}
