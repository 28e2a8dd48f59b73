package io.kadmos.dht.record;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The tokens and policies that a cluster stores (protocol.md D1). Copies can be merged in any order. Immutable.
 *
 * @param revision the HLC timestamp of the content; 0 before the first edit
 * @param content the tokens and policies, which the core does not interpret
 * @param revoked the revocations by the token's hash, in lower-case hexadecimal digits
 */
public record AccessDocument(long revision, String content, SortedMap<String, Revocation> revoked) {

    public static final AccessDocument EMPTY = new AccessDocument(0, "", new TreeMap<>());
    /** An edit may not grow the document beyond this size, which leaves space for revocations. */
    public static final int MAX_EDITED_BYTES = 512 << 10;
    /** A revocation may not grow it beyond this size, which leaves space to merge concurrent ones. */
    public static final int MAX_BYTES = 896 << 10;

    private static final byte FORMAT = 1;
    private static final Comparator<AccessDocument> BY_REVISION = Comparator.comparingLong(AccessDocument::revision)
            .thenComparing(AccessDocument::content);
    private static final BinaryOperator<Revocation> EARLIER = BinaryOperator
            .minBy(Comparator.comparingLong(Revocation::hlc).thenComparing(Revocation::name));

    /** When a token was revoked, and its name, which is empty if it was unknown. */
    public record Revocation(long hlc, String name) {}

    public AccessDocument {
        revoked = Collections.unmodifiableSortedMap(new TreeMap<>(revoked));
    }

    public boolean isEmpty() {
        return revision == 0 && revoked.isEmpty();
    }

    /** The content with the higher revision, and the revocations of both. */
    public AccessDocument merge(AccessDocument other) {
        AccessDocument newer = BY_REVISION.compare(this, other) >= 0 ? this : other;
        SortedMap<String, Revocation> all = new TreeMap<>(revoked);
        other.revoked.forEach((hash, revocation) -> all.merge(hash, revocation, EARLIER));
        return new AccessDocument(newer.revision, newer.content, all);
    }

    /** The time of the latest edit or revocation. */
    public Optional<Instant> lastChange() {
        long latest = revoked.values().stream().mapToLong(Revocation::hlc).reduce(revision, Math::max);
        return isEmpty() ? Optional.empty() : Optional.of(HybridClock.time(latest));
    }

    /** The bytes in a register and in a node's metadata. */
    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(FORMAT);
        write(out, revision, content);
        revoked.forEach((hash, revocation) -> {
            out.write(hash.length() / 2);
            out.writeBytes(HexFormat.of().parseHex(hash));
            write(out, revocation.hlc, revocation.name);
        });
        return out.toByteArray();
    }

    private static void write(ByteArrayOutputStream out, long hlc, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.writeBytes(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(hlc).putInt(utf8.length).array());
        out.writeBytes(utf8);
    }

    /**
     * Reads all remaining bytes.
     *
     * @throws IllegalArgumentException unless {@link #encode} has written them
     */
    public static AccessDocument decode(ByteBuffer in) {
        try {
            if (in.get() != FORMAT) {
                throw new IllegalArgumentException("the access document has an unknown format");
            }
            long revision = in.getLong();
            String content = text(in);
            SortedMap<String, Revocation> revoked = new TreeMap<>();
            while (in.hasRemaining()) {
                revoked.put(HexFormat.of().formatHex(bytes(in, in.get())), new Revocation(in.getLong(), text(in)));
            }
            return new AccessDocument(revision, content, revoked);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the access document is truncated", e);
        }
    }

    private static String text(ByteBuffer in) {
        return new String(bytes(in, in.getInt()), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return Bytes.read(in, length).array();
    }
}
