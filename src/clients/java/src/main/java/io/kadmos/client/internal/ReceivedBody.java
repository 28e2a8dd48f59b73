package io.kadmos.client.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A response body. The JDK's own stream has no time limit, and on Java 17 it ignores interrupts. */
final class ReceivedBody extends InputStream implements BodySubscriber<InputStream> {

    private static final Duration DRAIN_TIME = Duration.ofMillis(20);

    private final Attempt attempt;
    private final BooleanSupplier isClientClosed;
    private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
    /** At most one part and the end, because parts are requested one at a time. */
    private final BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
    private final Queue<ByteBuffer> unread = new ArrayDeque<>();
    private volatile @Nullable Throwable failure;
    private volatile boolean isComplete;
    /** Positive only while a body arrives whose connection must not be used again. */
    private final AtomicLong bytesUntilDisconnect = new AtomicLong();
    private boolean hasEnded;

    private record Part(List<ByteBuffer> buffers, boolean isLast) {}

    ReceivedBody(Attempt attempt, BooleanSupplier isClientClosed) {
        this.attempt = attempt;
        this.isClientClosed = isClientClosed;
    }

    /** Prepares for the body of a response. */
    ReceivedBody of(ResponseInfo response) {
        if (attempt.isLastResort() && Response.isUnavailable(response.statusCode())) {
            bytesUntilDisconnect.set(response.headers().firstValueAsLong("Content-Length").orElse(0));
        }
        return this;
    }

    /** Requests a body that ends with a disconnection. Before {@code HttpClient.send} returns, that would fail it. */
    @SuppressWarnings("FutureReturnValueIgnored") // requesting does not fail
    void headersReturned() {
        if (bytesUntilDisconnect.get() > 0) {
            subscription.thenAccept(given -> given.request(1));
        }
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return CompletableFuture.completedStage(this);
    }

    @Override
    public void onSubscribe(Subscription given) {
        boolean isDeferred = bytesUntilDisconnect.get() > 0;
        subscription.complete(given);
        if (!isDeferred) {
            given.request(1);
        }
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        boolean disconnects = bytesUntilDisconnect.get() > 0
                && bytesUntilDisconnect.addAndGet(-buffers.stream().mapToLong(ByteBuffer::remaining).sum()) == 0;
        parts.add(new Part(buffers, false));
        if (disconnects) { // the only way to close one connection is to cancel before the JDK has completed the body
            onComplete();
            subscription.join().cancel();
        }
    }

    @Override
    public void onError(Throwable cause) {
        if (!isComplete) {
            failure = cause;
            onComplete();
        }
    }

    @Override
    public void onComplete() {
        isComplete = true;
        parts.add(new Part(List.of(), true));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        attempt.progressed();
        try {
            while (unread.isEmpty() && !hasEnded) {
                receive(attempt.nextWaitNanos(isClientClosed));
            }
        } catch (InterruptedException e) {
            throw ClientFailure.interrupted();
        }
        ByteBuffer buffer = unread.peek();
        if (buffer == null && failure != null) {
            throw new IOException("the connection broke during the response", failure);
        }
        if (buffer == null) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(into, offset, count);
        if (!buffer.hasRemaining()) {
            unread.remove();
        }
        return count;
    }

    private void receive(long waitNanos) throws InterruptedException {
        Part part = parts.poll(waitNanos, TimeUnit.NANOSECONDS);
        if (part != null) {
            part.buffers().stream().filter(ByteBuffer::hasRemaining).forEach(unread::add);
            hasEnded = part.isLast();
            if (!hasEnded) {
                subscription.join().request(1);
            }
        }
    }

    /** Closes the connection, unless the body ends at once, which lets the next request use the connection. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // cancelling does not fail
    public void close() {
        Deadline deadline = Deadline.after(subscription.isDone() ? DRAIN_TIME : Duration.ZERO);
        try {
            while (!isComplete && !deadline.hasPassed()) {
                receive(deadline.remaining().toNanos());
                unread.clear();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!isComplete) {
            subscription.thenAccept(Subscription::cancel);
        }
    }
}
