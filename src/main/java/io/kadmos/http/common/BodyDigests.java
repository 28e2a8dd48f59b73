package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.kadmos.dht.record.Bytes;
import io.kadmos.format.Digests;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Verifies a request body against the headers Content-MD5 (RFC 1864) and Content-Digest (RFC 9530). Unknown algorithms
 * are ignored, as RFC 9530 §2 allows. For one request; not thread-safe.
 */
final class BodyDigests {

    private static final Map<String, String> ALGORITHMS = Map.of("sha-256", "SHA-256", "sha-512", "SHA-512", "sha",
            "SHA-1", "md5", "MD5");
    /** A byte sequence of RFC 8941, whose parameters are ignored. */
    private static final Pattern BYTE_SEQUENCE = Pattern.compile(":([^:]*):(?:;.*)?");
    /** Not the standard form, but what {@code md5sum} prints. */
    private static final Pattern HEXADECIMAL_MD5 = Pattern.compile("[0-9A-Fa-f]{32}");

    private final List<Claim> claims = new ArrayList<>();
    /** One per algorithm, however often the request names it. */
    private final Map<String, MessageDigest> running = new HashMap<>();

    private record Claim(String header, String algorithm, Bytes digest) {}

    /**
     * Parses the headers of a request.
     *
     * @throws Problem if a digest is malformed
     */
    BodyDigests(HttpServletRequest request) {
        for (String header : Collections.list(request.getHeaders("Content-MD5"))) {
            String text = header.strip();
            if (HEXADECIMAL_MD5.matcher(text).matches()) {
                expect("Content-MD5", "MD5", HexFormat.of().parseHex(text));
            } else if (!text.isEmpty()) {
                expect("Content-MD5", "MD5", base64("Content-MD5", text));
            }
        }
        for (String header : Collections.list(request.getHeaders("Content-Digest"))) {
            Stream.of(header.split(",")).forEach(this::expectMember);
        }
    }

    private void expectMember(String member) {
        String[] parts = member.strip().split("=", 2);
        String algorithm = ALGORITHMS.get(parts[0].toLowerCase(Locale.ROOT));
        if (algorithm != null) {
            String text = parts.length == 2 ? parts[1] : "";
            Matcher sequence = BYTE_SEQUENCE.matcher(text);
            expect("Content-Digest", algorithm,
                    base64("Content-Digest", sequence.matches() ? sequence.group(1) : text));
        }
    }

    private void expect(String header, String algorithm, byte[] digest) {
        int length = running.computeIfAbsent(algorithm, Digests::named).getDigestLength();
        if (digest.length != length) {
            throw new Problem(Kind.BAD_REQUEST, "the " + algorithm + " digest in " + header + " must have " + length
                    + " bytes, but has " + digest.length);
        }
        claims.add(new Claim(header, algorithm, Bytes.wrap(digest)));
    }

    private static byte[] base64(String header, String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw Problem.invalid(Kind.BAD_REQUEST, header, text, "a digest in Base64");
        }
    }

    /** Adds the next bytes of the body. */
    void update(byte[] bytes, int offset, int length) {
        running.values().forEach(digest -> digest.update(bytes, offset, length));
    }

    /**
     * Call once, after the last byte.
     *
     * @throws Problem if the body does not match a digest
     */
    void verify() {
        Map<String, Bytes> computed = new HashMap<>();
        running.forEach((algorithm, digest) -> computed.put(algorithm, Bytes.wrap(digest.digest())));
        for (Claim claim : claims) {
            Bytes actual = Objects.requireNonNull(computed.get(claim.algorithm));
            if (!actual.equals(claim.digest)) {
                throw new Problem(Kind.BAD_REQUEST, "the request body does not match " + claim.header + ": the "
                        + claim.algorithm + " digest of the received bytes is "
                        + Base64.getEncoder().encodeToString(actual.array()));
            }
        }
    }
}
