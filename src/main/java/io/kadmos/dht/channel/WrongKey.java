package io.kadmos.dht.channel;

import java.nio.ByteBuffer;

import io.kadmos.dht.id.Endpoint;

/**
 * The header of a well-formed datagram that was encrypted under a different key, for a different cluster or for a
 * different node. All fields are unauthenticated. Immutable.
 *
 * @param from the claimed source address
 * @param keyId the claimed key ID
 * @param instance the claimed sender instance
 * @param packetNumber the packet number within that instance, below {@link DatagramCipher#MAX_PACKETS}
 */
public record WrongKey(Endpoint from, int keyId, long instance, long packetNumber) {

    /** Reads the header of a datagram whose format {@link DatagramCipher} has checked. */
    static WrongKey of(Endpoint from, byte[] datagram) {
        ByteBuffer header = ByteBuffer.wrap(datagram).position(DatagramCipher.KEY_ID_OFFSET);
        return new WrongKey(from, Short.toUnsignedInt(header.getShort()), header.getLong(), header.getLong());
    }
}
