package io.kadmos.simulation.checkers;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;

/**
 * Generates values that are distinguishable at any size: the content type identifies the attempt that wrote the value.
 * The bytes are remembered, so that any change to a returned value is detected, even in its content encoding.
 */
public final class Values {

    private static final String TYPE = "application/attempt-";
    /** The content encoding of every second value. Nothing decodes it. */
    private static final String ENCODING = "gzip";
    /** Around this many bytes a value stops fitting into one datagram. */
    private static final int ONE_DATAGRAM = 1_000;
    private static final int AROUND_ONE_DATAGRAM = 200;

    private final RandomGenerator random;
    private final boolean big;
    private final Map<Integer, Body> written = new HashMap<>();

    public Values(RandomGenerator random, boolean big) {
        this.random = random;
        this.big = big;
    }

    /** Generates a value of random size for an attempt. */
    public Body draw(int attempt) {
        return draw(attempt, Body.MAX_VALUE_BYTES);
    }

    /** Generates a value of at most this size. */
    public Body draw(int attempt, int maxBytes) {
        byte[] bytes = new byte[Math.min(size(), maxBytes)];
        random.nextBytes(bytes);
        Body body = new Body(TYPE + attempt, attempt % 2 == 0 ? Body.NOT_ENCODED : ENCODING, Bytes.wrap(bytes));
        written.put(attempt, body);
        return body;
    }

    /** Generates a lock, whose lease is derived from the attempt. */
    public Body drawLock(int attempt) {
        Body body = new Body(Marks.parse(TYPE + attempt).asLock(leaseOf(attempt)).stored(), Bytes.EMPTY);
        written.put(attempt, body);
        return body;
    }

    public static String leaseOf(int attempt) {
        return HexFormat.of().toHexDigits((long) attempt);
    }

    /** The attempt that wrote a value; empty if it is not exactly what some attempt wrote. */
    public OptionalInt writerOf(Body body) {
        OptionalInt attempt = attemptOf(body);
        boolean genuine = attempt.isPresent() && written.containsKey(attempt.getAsInt())
                && describes(body, of(attempt.getAsInt()));
        return genuine ? attempt : OptionalInt.empty();
    }

    /** The bytes of a large value are compared when it is downloaded. */
    private static boolean describes(Body found, Body value) {
        return Manifest.of(found).map(manifest -> manifest.length() == value.value().length()
                && manifest.contentEncoding().equals(value.contentEncoding())).orElseGet(() -> found.equals(value));
    }

    /** The value that an attempt wrote. */
    public Body of(int attempt) {
        return Objects.requireNonNull(written.get(attempt));
    }

    /** The attempt that a value's content type identifies. */
    public static OptionalInt attemptOf(Body body) {
        String type = Manifest.of(body).map(Manifest::contentType).orElse(body.contentType());
        int end = type.contains(";") ? type.indexOf(';') : type.length();
        return type.startsWith(TYPE)
                ? OptionalInt.of(Integer.parseInt(type, TYPE.length(), end, 10))
                : OptionalInt.empty();
    }

    private int size() {
        return switch (random.nextInt(big ? 40 : 36)) {
            case 0, 1 -> 0;
            case 2, 3 -> 1;
            case 4, 5, 6 -> ONE_DATAGRAM + random.nextInt(AROUND_ONE_DATAGRAM);
            case 36, 37, 38 -> 1 << 16;
            case 39 -> random.nextInt(4) == 0 ? Body.MAX_VALUE_BYTES : 1 << 14;
            default -> random.nextInt(100);
        };
    }
}
