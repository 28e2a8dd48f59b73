package io.kadmos.dht.channel;

import java.nio.ByteBuffer;

import io.kadmos.dht.id.Endpoint;

/**
 * What the header of a datagram claims that is well formed but sealed under another key, for another cluster or for
 * another node. None of it is proven. An immutable value.
 *
 * @param from where it seems to come from
 * @param keyId the id of the key that it names
 * @param instance the sender instance that it names
 * @param packetNumber its number within that instance, below {@link DatagramCipher#MAX_PACKETS}
 */
public record WrongKey(Endpoint from, int keyId, long instance, long packetNumber) {

    /** Reads the header of a datagram that the seal has checked. */
    static WrongKey of(Endpoint from, byte[] datagram) {
        ByteBuffer header = ByteBuffer.wrap(datagram).position(DatagramCipher.KEY_ID_OFFSET);
        return new WrongKey(from, Short.toUnsignedInt(header.getShort()), header.getLong(), header.getLong());
    }
}
