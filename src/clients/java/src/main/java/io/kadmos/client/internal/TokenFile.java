package io.kadmos.client.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The token in a file, which is read again for each request, because Kubernetes replaces a pod's token. A pipe is read
 * only once. Thread-safe.
 */
public final class TokenFile implements Supplier<String> {

    private static final int MAX_BYTES = 64 << 10;

    private final Path file;
    private final boolean isReread;
    private volatile String latest;

    /**
     * Reads the file.
     *
     * @throws ClientFailure unless it contains a token
     */
    public TokenFile(Path file) {
        this.file = file;
        this.latest = read(file);
        this.isReread = isRereadable(file);
    }

    static boolean isRereadable(Path file) {
        return Files.isRegularFile(file) && !file.startsWith("/dev/stdin");
    }

    @Override
    public String get() {
        try {
            if (isReread) {
                latest = read(file);
            }
        } catch (ClientFailure e) { // the file is being replaced or was removed; the node decides about the last token
        }
        return latest;
    }

    /**
     * Returns a token from a file or variable.
     *
     * @throws ClientFailure without the token if it is malformed
     */
    static String checked(String token, String origin) {
        if (!token.matches("[!-~]+")) {
            throw ClientFailure.invalid(origin + " must contain only the token: one line of visible ASCII characters");
        }
        return token;
    }

    /** Accepts a byte order mark, UTF-16 and surrounding white space, which editors and shells add. */
    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            boolean isUtf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
            return checked(new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .replace("\uFEFF", "").strip(), file.toString());
        } catch (IOException e) {
            throw ClientFailure.unreadable(file, e);
        }
    }
}
