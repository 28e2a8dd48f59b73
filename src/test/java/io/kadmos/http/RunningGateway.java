package io.kadmos.http;

import io.micrometer.core.instrument.MeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import io.kadmos.Kadmos;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.http.events.EventFeed;
import io.kadmos.http.openapi.OpenApiValidator;
import io.kadmos.service.limits.Admission;
import io.kadmos.testing.FreePorts;

/**
 * A single-node cluster in this process, with free ports and in-memory storage, and an HTTP client for it. The client
 * validates the responses of the API against the OpenAPI document. The request deadline is long, so that a busy machine
 * fails no request.
 */
public final class RunningGateway implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ConfigurableApplicationContext context;
    private final HttpClient client = HttpClient.newHttpClient();

    private RunningGateway(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Starts a node with additional settings, and waits until it serves requests. */
    public static RunningGateway start(String... settings) {
        RunningGateway gateway = begin(settings);
        gateway.awaitReady();
        return gateway;
    }

    /** Starts a node with its bean of this type replaced, and waits until it serves requests. */
    public static <T> RunningGateway startWith(Class<T> type, T bean, String... settings) {
        return startWith(context -> context.registerBean("ofTest", type, () -> bean,
                definition -> definition.setPrimary(true)), settings);
    }

    /** Starts a node whose context is changed before it creates any bean, and waits until it serves requests. */
    public static RunningGateway startWith(Consumer<GenericApplicationContext> change, String... settings) {
        RunningGateway gateway = beginWith(change, settings);
        gateway.awaitReady();
        return gateway;
    }

    /** Starts a node without waiting for readiness, which it may never reach. */
    public static RunningGateway begin(String... settings) {
        return begin(_ -> {}, settings);
    }

    /** Like {@link #begin(String...)}, with a change of the context. */
    public static RunningGateway beginWith(Consumer<GenericApplicationContext> change, String... settings) {
        return begin(context -> change.accept((GenericApplicationContext) context), settings);
    }

    /** Synchronized because every node initializes the process-wide logging system, which is not thread-safe. */
    private static synchronized RunningGateway begin(ApplicationContextInitializer<?> beans, String... settings) {
        Map<String, String> arguments = new LinkedHashMap<>();
        Stream.concat(Stream.of("--server.port=0", "--management.server.port=0",
                "--kadmos.peer.port=" + FreePorts.draw(), "--kadmos.peer.bind-host=127.0.0.1",
                "--kadmos.storage.engine=memory", "--kadmos.node.name=alone", "--kadmos.node.stop-delay=0s",
                "--kadmos.http.request-deadline=20s", "--kadmos.http.auth.mode=none"),
                Stream.of(settings))
                .forEach(each -> arguments.put(each.substring(0, each.indexOf('=')), each));
        return new RunningGateway(new SpringApplicationBuilder(Kadmos.class).initializers(beans)
                .run(arguments.values().toArray(String[]::new)));
    }

    public HttpResponse<String> get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    public HttpResponse<String> put(String path, String body, String... headers) {
        return send("PUT", path, body, headers);
    }

    public HttpResponse<String> send(String method, String path, String body, String... headers) {
        return request("local.server.port", method, path, body, headers);
    }

    /** Sends a body of unknown length, and returns the response body as bytes. */
    public HttpResponse<byte[]> stream(String method, String path, byte[] body, String... headers) {
        HttpRequest request = builder("local.server.port", path, headers)
                .method(method, BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))).build();
        return exchange(request, BodyHandlers.ofByteArray());
    }

    public HttpResponse<String> management(String path) {
        return request("local.management.port", "GET", path, "");
    }

    /** Streams the lines of a possibly endless response. The caller must close the stream. */
    public HttpResponse<Stream<String>> lines(String path, String... headers) {
        return exchange(builder("local.server.port", path, headers).GET().build(), BodyHandlers.ofLines());
    }

    /** Blocks the node's event loop until the returned action is run. */
    public Runnable holdUpLoop() {
        CountDownLatch released = new CountDownLatch(1);
        context.getBean(EventLoop.class).execute(() -> {
            try {
                released.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return released::countDown;
    }

    /** The value of the subscriber gauge with this {@code kind} label. */
    public int followers(String kind) {
        return (int) context.getBean(MeterRegistry.class).get("kadmos.followers").tag("kind", kind).gauge().value();
    }

    /** Signals that the node is about to stop, which is the first step of a process shutdown. */
    public void refuseTraffic() {
        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** The node's admission control. */
    public Admission admission() {
        return context.getBean(Admission.class);
    }

    /** The feed that receives the node's own events. */
    public EventFeed eventFeed() {
        return context.getBean(EventFeed.class);
    }

    /** Sends raw bytes, and reads the response until the connection is closed or is idle for {@code silence}. */
    public String raw(byte[] request, Duration silence) throws IOException {
        return raw("local.server.port", request, silence);
    }

    /** Like {@link #raw(byte[], Duration)}, on the given port of the node. */
    public String raw(String port, byte[] request, Duration silence) throws IOException {
        return raw(port, request, TIMEOUT, silence);
    }

    private String raw(String port, byte[] request, Duration firstByte, Duration silence) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(port))) {
            socket.setSoTimeout((int) firstByte.toMillis());
            socket.getOutputStream().write(request);
            StringBuilder reply = new StringBuilder();
            byte[] buffer = new byte[8192];
            for (int read = read(socket, buffer); read > 0; read = read(socket, buffer)) {
                reply.append(new String(buffer, 0, read, StandardCharsets.ISO_8859_1));
                socket.setSoTimeout((int) silence.toMillis());
            }
            return reply.toString();
        }
    }

    /** Like {@link #raw(byte[], Duration)}, for a request that may get no response. */
    public String rawIncomplete(byte[] request, Duration silence) throws IOException {
        return raw("local.server.port", request, silence, silence);
    }

    /** The paths that this project's controllers are mapped to. */
    public Set<String> mappedPaths() {
        return context.getBean("requestMappingHandlerMapping", RequestMappingHandlerMapping.class).getHandlerMethods()
                .entrySet().stream()
                .filter(each -> each.getValue().getBeanType().getName().startsWith("io.kadmos"))
                .flatMap(each -> each.getKey().getPatternValues().stream()).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        client.shutdownNow(); // a failed test may have left a stream open, which would block a graceful close forever
        context.close();
    }

    private HttpResponse<String> request(String port, String method, String path, String body, String... headers) {
        return exchange(builder(port, path, headers).method(method, body.isEmpty() && !method.equals("PUT")
                ? BodyPublishers.noBody()
                : BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder builder(String port, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(port) + path))
                .timeout(TIMEOUT);
        Stream.of(headers).map(header -> header.split(": ", 2)).forEach(each -> request.header(each[0], each[1]));
        return request;
    }

    private <T> HttpResponse<T> exchange(HttpRequest request, BodyHandler<T> bodies) {
        try {
            HttpResponse<T> response = client.send(request, bodies);
            return request.uri().getPort() == port("local.server.port")
                    ? OpenApiValidator.validate(response)
                    : response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void awaitReady() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (management("/actuator/health/readiness").statusCode() != 200) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not ready: " + management("/actuator/health/readiness").body());
            }
        }
    }

    public int port(String property) {
        return context.getEnvironment().getRequiredProperty(property, Integer.class);
    }

    private static int read(Socket socket, byte[] buffer) throws IOException {
        try {
            return socket.getInputStream().read(buffer);
        } catch (SocketTimeoutException e) {
            return -1;
        }
    }
}
