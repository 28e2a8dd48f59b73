package io.kadmos.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy in front of one port on loopback, whose script decides what becomes of each request. Each connection
 * carries one request, and is closed when the script returns.
 */
public final class FaultyProxy implements AutoCloseable {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket server;
    private final Target target;
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private volatile Script script = Exchange::forward;

    @FunctionalInterface
    public interface Script {

        void handle(Exchange exchange) throws IOException, InterruptedException;
    }

    /** Opens a connection to the node, which may use TLS. */
    @FunctionalInterface
    interface Target {

        Socket connect() throws IOException;
    }

    public FaultyProxy(int target) throws IOException {
        this(() -> new Socket(LOOPBACK, target));
    }

    public FaultyProxy(Target target) throws IOException {
        this.target = target;
        this.server = new ServerSocket(0, 1_000, LOOPBACK);
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    public void use(Script replacement) {
        script = replacement;
    }

    /** Breaks all open connections. */
    public void disconnect() {
        for (Socket client : clients) {
            try {
                client.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        disconnect();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                clients.add(client);
                Thread.ofPlatform().daemon().start(() -> serve(client));
            }
        } catch (IOException _) { // the proxy is closed
        }
    }

    private void serve(Socket client) {
        try (client) {
            script.handle(new Exchange(client));
        } catch (IOException | InterruptedException _) { // the client sees a broken connection
        } finally {
            clients.remove(client);
        }
    }

    /** A request that has arrived completely. */
    public final class Exchange {

        private final Socket client;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private String head = "";

        private Exchange(Socket client) throws IOException {
            this.client = client;
            InputStream in = new BufferedInputStream(client.getInputStream());
            for (String line = readLine(in); !line.isBlank(); line = readLine(in)) {
                head += line;
            }
            if (!header("Expect").isEmpty()) {
                client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
            }
            replace("(?im)^(Expect|Connection):.*\r\n", "");
            body.write(in.readNBytes(Integer.parseInt("0" + header("Content-Length"))));
            for (int size = header("Transfer-Encoding").isEmpty() ? 0 : -1; size != 0;) {
                String line = readLine(in);
                size = Integer.parseInt(line.strip(), 16);
                body.write(line.getBytes(ISO_8859_1));
                body.write(in.readNBytes(size + 2));
            }
        }

        private static String readLine(InputStream in) throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = 0; next != '\n'; line.append((char) next)) {
                next = in.read();
                if (next < 0) {
                    throw new EOFException();
                }
            }
            return line.toString();
        }

        /** Whether the request line contains a text, such as {@code PUT /kv/a}. */
        public boolean is(String text) {
            return head.lines().findFirst().orElseThrow().contains(text);
        }

        /** The value of a header, or an empty text. */
        public String header(String name) {
            Matcher header = Pattern.compile("(?im)^" + name + ": *(.*)").matcher(head);
            return header.find() ? header.group(1) : "";
        }

        public String body() {
            return body.toString(ISO_8859_1);
        }

        /** Changes the request line or the headers. */
        public Exchange replace(String regex, String replacement) {
            head = head.replaceAll(regex, replacement);
            return this;
        }

        public void forward() throws IOException {
            forwardUpTo(Long.MAX_VALUE);
        }

        /** Sends the request, and passes on no more than this many bytes of the response. */
        public void forwardUpTo(long bytes) throws IOException {
            try (Socket node = send()) {
                byte[] block = new byte[1 << 14];
                long left = bytes;
                for (int count = 0; left > 0 && count >= 0; count = node.getInputStream().read(block)) {
                    client.getOutputStream().write(block, 0, (int) Math.min(count, left));
                    left -= count;
                    if (left <= 0) {
                        break;
                    }
                }
            }
        }

        /** Sends the request, and passes on the response up to the end of this many server-sent events. */
        public void forwardEvents(int events) throws IOException {
            try (Socket node = send()) {
                InputStream in = new BufferedInputStream(node.getInputStream());
                OutputStream out = new BufferedOutputStream(client.getOutputStream(), 1 << 16);
                String line = "";
                for (int left = events; left > 0 || !line.equals("\n"); left -= line.startsWith("event:") ? 1 : 0) {
                    if (in.available() == 0) {
                        out.flush();
                    }
                    line = readLine(in);
                    out.write(line.getBytes(ISO_8859_1));
                }
                out.flush();
            }
        }

        /** Sends the request, discards the response, and returns its status. */
        public int deliver() throws IOException {
            try (Socket node = send()) {
                return Integer.parseInt(readLine(node.getInputStream()).split(" ", -1)[1]);
            }
        }

        /** Sends the request, and discards the response up to its end, which in a batch follows the last write. */
        public void deliverAndAwaitEnd() throws IOException {
            try (Socket node = send()) {
                node.getInputStream().readAllBytes();
            }
        }

        /** Sends the request, and passes on the response after a delay. */
        public void forwardLate(Duration delay) throws IOException, InterruptedException {
            try (Socket node = send()) {
                Thread.sleep(delay);
                node.getInputStream().transferTo(client.getOutputStream());
            }
        }

        /** Responds instead of the node. */
        public void respond(int status, String type, String text) throws IOException {
            respond(status, type, text, text.length());
        }

        /** Responds instead of the node, with only the start of a body of this length. */
        public void respondInPart(String type, String start, int length) throws IOException {
            respond(200, type, start, length);
        }

        private void respond(int status, String type, String text, int length) throws IOException {
            client.getOutputStream().write(("HTTP/1.1 " + status + " \r\nConnection: close\r\nContent-Type: " + type
                    + "\r\nContent-Length: " + length + "\r\n\r\n" + text).getBytes(ISO_8859_1));
        }

        /** Begins a stream instead of the node, and then stays silent. Each header must end with a line break. */
        public void stream(String headers, String events) throws IOException {
            client.getOutputStream().write(("HTTP/1.1 200 \r\nConnection: close\r\nContent-Type: text/event-stream\r\n"
                    + headers + "\r\n" + events).getBytes(ISO_8859_1));
            staySilent();
        }

        /** Breaks the client's connection. The request can still be delivered. */
        public void hangUp() throws IOException {
            client.close();
        }

        /** Sends nothing until the client closes the connection. */
        public void staySilent() throws IOException {
            client.getInputStream().readAllBytes();
        }

        private Socket send() throws IOException {
            Socket node = target.connect();
            node.getOutputStream().write((head + "Connection: close\r\n\r\n").getBytes(ISO_8859_1));
            body.writeTo(node.getOutputStream());
            return node;
        }
    }
}
