package io.kadmos.http.connection;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a response of server-sent events. One thread writes; any thread may close.
 *
 * <p><b>Problem.</b> A stream can last for days and is mostly idle. The node must be able to end it at any time, even
 * in the middle of a write to a client that has stopped reading, and must notice when an idle client disconnects. A
 * blocking servlet write offers neither.
 *
 * <p><b>Approach.</b> The request becomes asynchronous and the handler returns. A {@link Source} produces events on a
 * virtual thread, in ordinary blocking style. {@link #write} builds that style on the Servlet API's non-blocking I/O:
 * while the output is not ready, it waits on this object's monitor, and {@code onWritePossible} wakes it. Waiting
 * releases the lock, so {@link #close} can always run. A write returns only after its bytes have been flushed, which
 * passes backpressure on to the source.
 *
 * <p><b>Complications.</b> The container reuses its request and response objects after it has reported an error or
 * completion, so a late write could reach another client. Therefore the source's calls into the container hold this
 * object's lock and check {@code isEnded}, and the callbacks set that flag under the same lock. None of those calls
 * blocks. The output must not be used before the first {@code onWritePossible}, which {@code isOpen} records.
 * Completing a response with unsent bytes would wait for the client, so {@link #close} resets the connection instead.
 * Finally, there is no callback for a disconnect, so an idle source polls {@link #hasClientLeft}.
 */
public final class EventStreamWriter {

    /** The media type of server-sent events. */
    public static final String CONTENT_TYPE = "text/event-stream";

    private static final Logger LOG = LoggerFactory.getLogger(EventStreamWriter.class);
    private static final int NO_TIMEOUT = 0;
    private static final int DISCARD_BYTES = 1 << 10;

    private final AsyncContext context;
    private final ServletInputStream in;
    private final ServletOutputStream out;
    private final Runnable reset;
    /** Whether the container has called {@code onWritePossible} for the first time. */
    private boolean isOpen;
    private boolean isRequestRead;
    private boolean isEnded;

    /** Produces the events of one stream. */
    public interface Source {

        /** Writes events. The response ends when this method returns or throws. */
        void writeTo(EventStreamWriter writer) throws IOException, InterruptedException;

        /** Releases the stream's resources. Called once, after {@link #writeTo}. */
        void ended();
    }

    private EventStreamWriter(AsyncContext context, Runnable reset) throws IOException {
        this.context = context;
        this.in = context.getRequest().getInputStream();
        this.out = context.getResponse().getOutputStream();
        this.reset = reset;
    }

    /** Sets the response headers of an event stream. */
    public static void setHeaders(HttpServletResponse response) {
        response.setContentType(CONTENT_TYPE);
        response.setCharacterEncoding("UTF-8");
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Accel-Buffering", "no"); // nginx would hold events back until its buffer is full
    }

    /**
     * Sends the response headers and starts the source. The caller must limit the number of streams.
     *
     * @throws IOException if the client has disconnected; the source is not called then
     */
    public static EventStreamWriter start(HttpServletRequest request, HttpServletResponse response, Source source)
            throws IOException {
        setHeaders(response);
        response.setHeader("Connection", "close"); // a connection that is exempt from the limits must not be reused
        Runnable reset = ServedConnection.markEventStream(request);
        response.flushBuffer();
        EventStreamWriter writer = new EventStreamWriter(request.startAsync(), reset);
        writer.listen();
        Thread.ofVirtual().name("event-stream").start(() -> writer.run(source));
        return writer;
    }

    private void listen() {
        Callbacks callbacks = new Callbacks();
        context.setTimeout(NO_TIMEOUT);
        context.addListener(callbacks);
        in.setReadListener(callbacks);
        out.setWriteListener(callbacks);
    }

    private void run(Source source) {
        try {
            source.writeTo(this);
        } catch (IOException e) {
            LOG.debug("event stream ended: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) { // top-level handler of this thread
            LOG.error("event stream failed", e);
        } finally {
            source.ended();
            close();
        }
    }

    /**
     * Sends bytes, and returns when the operating system has accepted all of them.
     *
     * @throws IOException if the stream was closed, or the client has disconnected or stopped reading
     */
    public synchronized void write(byte[] bytes) throws IOException, InterruptedException {
        try {
            awaitReady();
            out.write(bytes);
            awaitReady();
            out.flush();
            awaitReady();
        } catch (IOException e) {
            end(); // the container completes a request whose write has failed
            throw e;
        } catch (IllegalStateException e) {
            end();
            throw new IOException("the web server has closed the connection", e);
        }
    }

    private void awaitReady() throws IOException, InterruptedException {
        while (!isEnded && !(isOpen && out.isReady())) {
            wait();
        }
        if (isEnded) {
            throw new IOException("the stream is closed");
        }
    }

    /**
     * Whether the stream has ended or the client has closed its side of the connection. The Servlet API has no callback
     * for a disconnect, so a source that writes rarely must poll. After the request, input can only be end of file.
     */
    public synchronized boolean hasClientLeft() throws IOException {
        return isEnded || (isOpen && isRequestRead && in.available() > 0);
    }

    /** Ends the response. If the client is not reading, resets the connection instead of waiting for it. */
    public synchronized void close() {
        if (isEnded) {
            return;
        }
        end();
        try {
            if (!isOpen || out.isReady()) {
                context.complete();
            } else {
                reset.run();
            }
        } catch (IllegalStateException e) {
            LOG.debug("the web server has already ended this event stream: {}", e.getMessage());
        }
    }

    private synchronized void end() {
        isEnded = true;
        notifyAll();
    }

    /** Called by the container, on its threads. */
    private final class Callbacks implements AsyncListener, ReadListener, WriteListener {

        @Override
        public void onWritePossible() {
            synchronized (EventStreamWriter.this) {
                isOpen = true;
                EventStreamWriter.this.notifyAll();
            }
        }

        /** A GET request may have a body, which has no meaning. */
        @Override
        public void onDataAvailable() throws IOException {
            byte[] discarded = new byte[DISCARD_BYTES];
            int read = 0;
            while (read >= 0 && in.isReady()) {
                read = in.read(discarded);
            }
        }

        @Override
        public void onAllDataRead() {
            synchronized (EventStreamWriter.this) {
                isRequestRead = true;
            }
        }

        @Override
        public void onError(Throwable failure) {
            end();
        }

        @Override
        public void onError(AsyncEvent event) {
            end();
            event.getAsyncContext().complete();
        }

        @Override
        public void onTimeout(AsyncEvent event) {
            onError(event);
        }

        @Override
        public void onComplete(AsyncEvent event) {
            end();
        }

        @Override
        public void onStartAsync(AsyncEvent event) {
            // Never called: the request is not dispatched again.
        }
    }
}
