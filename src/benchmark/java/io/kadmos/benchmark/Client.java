package io.kadmos.benchmark;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * An HTTP connection that sends requests sequentially. Uses a plain socket because the client shares a machine with the
 * nodes, and an HTTP library would use more CPU than they do. After a close, the next request reconnects. Not
 * thread-safe.
 */
final class Client implements Connection {

    private static final int STATUS_AT = "HTTP/1.1 ".length();
    private static final String LENGTH = "content-length: ";
    /** Terminates a chunked response. */
    private static final String LAST_CHUNK = "\r\n0\r\n\r\n";
    private static final int LINE_END_BYTES = 2;
    private static final int FIRST_BUFFER_BYTES = 16 << 10;
    /** Maximum size of the status line and headers of any response that the benchmark receives. */
    private static final int HEAD_BYTES = 1 << 10;
    private static final int UNAVAILABLE = 503;
    private static final int OUTCOME_UNKNOWN = 520;

    private final int port;
    private final String commonHeaders;
    private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
    private Socket socket;
    private OutputStream out;
    private InputStream in;
    private boolean wasRefused;

    /**
     * A response from a node.
     *
     * @param head the status line and headers, in lower case
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Answer(int status, String head, byte[] body) {

        /** The ETag, or the empty string if there is none. */
        String entityTag() {
            return header(head, "etag: ");
        }

        String lease() {
            return header(head, "kadmos-lease: ");
        }
    }

    Client(int port) throws IOException {
        this.port = port;
        this.commonHeaders = "Host: localhost\r\n" + Tls.at(port).map(Tls::headers).orElse("");
        connect();
    }

    private void connect() throws IOException {
        Optional<Tls> tls = Tls.at(port);
        socket = tls.isPresent() ? tls.get().connect(port) : new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        out = socket.getOutputStream();
        in = socket.getInputStream();
    }

    @Override
    public Answer ask(Store.Request request) throws IOException {
        return ask(request.method(), request.path(), request.body());
    }

    /** The header of a keyed request, with a new key that is as long as those of the client libraries. */
    static String idempotencyKey() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return "Idempotency-Key: " + new UUID(random.nextLong(), random.nextLong()) + "\r\n";
    }

    /** Sends a request and reads the response. */
    Answer ask(String method, String path, byte[] body) throws IOException {
        return ask(method, path, "", body);
    }

    /** Sends a request with additional headers, each terminated by CRLF, and reads the response. */
    Answer ask(String method, String path, String headers, byte[] body) throws IOException {
        String type = path.equals("/txn") ? "application/json" : "application/x-ndjson";
        String head = method + " " + path + " HTTP/1.1\r\n" + commonHeaders + headers
                + (method.equals("GET") ? "" : "Content-Length: " + body.length + "\r\n")
                + (method.equals("POST") && body.length > 0 ? "Content-Type: " + type + "\r\n" : "") + "\r\n";
        int copied = Math.min(body.length, FIRST_BUFFER_BYTES);
        byte[] request = Arrays.copyOf(head.getBytes(StandardCharsets.US_ASCII), head.length() + copied);
        System.arraycopy(body, 0, request, head.length(), copied);
        if (socket.isClosed()) {
            connect();
        }
        out.write(request);
        out.write(body, copied, body.length - copied);
        Answer reply = read();
        if (reply.head().contains("connection: close")) {
            close();
        }
        wasRefused = reply.status() == UNAVAILABLE || reply.status() == OUTCOME_UNKNOWN;
        return reply;
    }

    @Override
    public boolean wasRefused() {
        return wasRefused;
    }

    private Answer read() throws IOException {
        int end = 0;
        int head = -1;
        while (head < 0) {
            end += readMore(end);
            head = endOfHead(end);
        }
        String text = new String(buffer, 0, head, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
        int status = Integer.parseInt(text.substring(STATUS_AT, STATUS_AT + 3));
        boolean isInParts = text.contains("transfer-encoding: chunked");
        int length = length(text);
        while (isInParts ? !endsWithLastChunk(end) : end < head + length) {
            end += readMore(end);
        }
        return new Answer(status, text,
                isInParts ? chunks(head, end) : Arrays.copyOfRange(buffer, head, head + length));
    }

    /** Decodes a chunked body by removing the chunk size lines. */
    private byte[] chunks(int from, int end) {
        ByteArrayOutputStream body = new ByteArrayOutputStream(end - from);
        int at = from;
        while (at < end) {
            int size = 0;
            while (buffer[at] != '\r') {
                size = size << 4 | HexFormat.fromHexDigit(buffer[at++]);
            }
            body.write(buffer, at + LINE_END_BYTES, size);
            at += size + 2 * LINE_END_BYTES;
        }
        return body.toByteArray();
    }

    private boolean endsWithLastChunk(int end) {
        int from = end - LAST_CHUNK.length();
        return from > 0 && LAST_CHUNK.equals(new String(buffer, from, LAST_CHUNK.length(), StandardCharsets.US_ASCII));
    }

    /** Opens a change stream and returns once the stream has started. */
    void follow(String target) throws IOException {
        out.write(("GET " + target + " HTTP/1.1\r\n" + commonHeaders + "\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        awaitEvent("id: ");
    }

    /** Reads the change stream until it contains the text. */
    void awaitEvent(String text) throws IOException {
        String read = "";
        while (!read.contains(text)) {
            read = read.substring(Math.max(0, read.length() - text.length()))
                    + new String(buffer, 0, readMore(0), StandardCharsets.US_ASCII);
        }
    }

    private int readMore(int from) throws IOException {
        if (from == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * from);
        }
        int read = in.read(buffer, from, buffer.length - from);
        if (read < 0) {
            throw new EOFException("the node has closed the connection");
        }
        return read;
    }

    /** The offset of the body, or -1 if the headers are still incomplete. */
    private int endOfHead(int end) {
        for (int i = 3; i < Math.min(end, HEAD_BYTES); i++) {
            if (buffer[i] == '\n' && buffer[i - 2] == '\n') {
                return i + 1;
            }
        }
        return -1;
    }

    private static int length(String head) {
        String length = header(head, LENGTH);
        return length.isEmpty() ? 0 : Integer.parseInt(length);
    }

    private static String header(String head, String name) {
        int at = head.indexOf(name);
        return at < 0 ? "" : head.substring(at + name.length(), head.indexOf('\r', at)).strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
