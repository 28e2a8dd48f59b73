package io.kadmos.http.watch;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A subscriber that watches keys and reads one message at a time, on demand. */
final class EventReader implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final JsonMapper JSON = new JsonMapper();

    private final Socket socket;
    private final BufferedReader lines;
    private final String status;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private String lastId = "";

    /** A server-sent message: an event, or only an ID without a name and data. */
    record Message(String event, JsonNode data) {

        String key() {
            return data.path("key").asString();
        }
    }

    private EventReader(Socket socket) throws IOException {
        this.socket = socket;
        this.lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        this.status = lines.readLine();
        for (String line = lines.readLine(); line != null && !line.isEmpty(); line = lines.readLine()) {
            String[] header = line.split(": ", 2);
            headers.put(header[0], header[1]);
        }
    }

    /** Sends a request and reads the status line and headers of the response. */
    static EventReader open(int port, String path, String... headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + more + "\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        return new EventReader(socket);
    }

    /** The status line of the response. */
    String status() {
        return status;
    }

    Map<String, String> headers() {
        return headers;
    }

    /** The event ID with which a client would reconnect. */
    String lastId() {
        return lastId;
    }

    /** The next event. */
    Message next() throws IOException {
        Message message = message();
        while (message.event().isEmpty()) {
            message = message();
        }
        return message;
    }

    /**
     * The next message.
     *
     * @throws java.io.EOFException if the stream ends first
     */
    Message message() throws IOException {
        String event = "";
        String data = "null";
        for (String line = lines.readLine(); line == null || !line.isEmpty(); line = lines.readLine()) {
            if (line == null) {
                throw new java.io.EOFException("the stream has ended");
            }
            if (line.startsWith("id: ")) {
                lastId = line.substring(4);
            } else if (line.startsWith("event: ")) {
                event = line.substring(7);
            } else if (line.startsWith("data: ")) {
                data = line.substring(6);
            }
        }
        return new Message(event, JSON.readTree(data));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
