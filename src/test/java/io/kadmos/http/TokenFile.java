package io.kadmos.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** A tokens file with two tokens, and their Authorization headers. */
public record TokenFile(Path path) {

    /** Has all permissions. */
    public static final String ADMIN = "Authorization: Bearer the-token-of-admin";
    /** May only read certain keys, which do not exist. */
    public static final String READER = "Authorization: Bearer the-token-of-reader";

    public static TokenFile create() {
        try {
            TokenFile file = new TokenFile(Files.createTempFile("tokens", ".yaml"));
            file.write(token("reader", "readers/", "read"));
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes the reader's token. Nodes detect the change within seconds. */
    public void withdrawReader() {
        write("");
    }

    /** Replaces all tokens except the admin's with entries made by {@link #token}. */
    public void write(String others) {
        try {
            Files.writeString(path, "tokens:\n" + token("admin", "", "read, write, delete, admin") + others);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void delete() {
        try {
            Files.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An entry for the token {@code the-token-of-<name>}. */
    public static String token(String name, String prefix, String allow) {
        byte[] text = ("the-token-of-" + name).getBytes(StandardCharsets.US_ASCII);
        try {
            String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
            return "  - {name: %s, sha256: \"%s\", rules: [{prefix: \"%s\", allow: [%s]}]}%n".formatted(name, hash,
                    prefix, allow);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
