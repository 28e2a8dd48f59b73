package io.kadmos.dht.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.record.NodeProfile;

/**
 * The part of an introduction that concerns features and placement (protocol.md U1).
 *
 * <pre>
 * u16 supported | u16 requested | u16 declined | u16 permanent | u8 length, zone (length 0: no zone)
 * </pre>
 *
 * A reader ignores any further bytes, so that a later version can append fields.
 *
 * @param permanent the permanent features that are on at the node, durably
 */
public record Announcement(NodeProfile profile, FeatureSet permanent) {

    /** What versions 0.1.0 and 0.2.0 announce by sending nothing. */
    public static final Announcement NONE = new Announcement(NodeProfile.NONE, FeatureSet.NONE);

    private static final int FIXED_BYTES = 4 * Short.BYTES + Byte.BYTES;

    /** Writes the length and the bytes of the optional field. */
    void write(Writer out) {
        String name = profile.zone();
        byte[] zone = name == null ? new byte[0] : name.getBytes(StandardCharsets.UTF_8);
        out.u16(FIXED_BYTES + zone.length).u16(profile.supported().bits()).u16(profile.requested().bits())
                .u16(profile.declined().bits()).u16(permanent.bits()).u8(zone.length);
        for (byte each : zone) {
            out.u8(Byte.toUnsignedInt(each));
        }
    }

    /** Reads the bytes of the optional field. */
    static Announcement read(ByteBuffer in) {
        NodeProfile profile = new NodeProfile(features(in), features(in), features(in), null);
        FeatureSet permanent = features(in);
        byte[] zone = new byte[Byte.toUnsignedInt(in.get())];
        in.get(zone);
        return new Announcement(profile.inZone(zone.length == 0 ? null : new String(zone, StandardCharsets.UTF_8)),
                permanent);
    }

    static FeatureSet features(ByteBuffer in) {
        return new FeatureSet(Short.toUnsignedInt(in.getShort()));
    }
}
