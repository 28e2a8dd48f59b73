package io.kadmos.dht.channel;

import javax.crypto.SecretKey;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.runtime.AesGcm;

/**
 * The receive state for one instance of a peer: its key, replay window and latest endpoint. Each session has its own
 * cipher, because the JDK repeats the key expansion whenever a cipher's key changes, which costs as much as decrypting
 * a small datagram.
 */
final class Session {

    private final SecretKey key;
    private final AesGcm cipher;
    private final Id peer;
    private final ReplayWindow replayWindow = new ReplayWindow();
    private final SenderInstance instance = new SenderInstance();
    private Contact contact;

    Session(SecretKey key, AesGcm cipher, Contact contact) {
        this.key = key;
        this.cipher = cipher;
        this.peer = contact.id();
        this.contact = contact;
    }

    SecretKey key() {
        return key;
    }

    /** The cipher that decrypts this instance's datagrams. */
    AesGcm cipher() {
        return cipher;
    }

    Id peer() {
        return peer;
    }

    SenderInstance instance() {
        return instance;
    }

    boolean isNew(long packetNumber) {
        return replayWindow.accept(packetNumber);
    }

    /** The peer at an endpoint; the same object as long as the endpoint does not change. */
    Contact at(Endpoint endpoint) {
        if (!contact.endpoint().equals(endpoint)) {
            contact = new Contact(peer, endpoint);
        }
        return contact;
    }
}
