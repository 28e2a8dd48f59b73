package io.kadmos.observability;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.RequestActivity;
import io.kadmos.service.api.RequestActivity.Failure;
import io.kadmos.service.limits.CachedReading;

/**
 * Logs why a request has failed or was slow, at a limited rate. The slots and the names of replicas come from the event
 * loop, which may be the cause, so each line is completed on a thread of its own. Thread-safe.
 */
public final class RequestLines implements AutoCloseable {

    /** The manual documents this name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.kadmos.http.Requests");
    private static final int MAX_KEYS = 8;
    private static final String HIDDEN = "\"...\"";
    /** Extends to the last quote, because a key may contain quotes. */
    private static final Pattern QUOTED_KEY = Pattern.compile("(?<=the key )\".*\"", Pattern.DOTALL);
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final Settings settings;
    private final Function<String, Optional<Key>> keyOfPath;
    private final CachedReading<NodeStatus> status;
    private final LineLimit failedLines = new LineLimit(System::nanoTime);
    private final LineLimit slowLines = new LineLimit(System::nanoTime);
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();

    /** From which duration a request is slow, and whether a line may contain keys. */
    public record Settings(Duration slow, boolean showsKeys) {}

    public RequestLines(Settings settings, Function<String, Optional<Key>> keyOfPath,
            Supplier<CompletableFuture<NodeStatus>> status) {
        this.settings = settings;
        this.keyOfPath = keyOfPath;
        this.status = new CachedReading<>(status, System::nanoTime);
    }

    /** Logs a request if it needs a line. A client that was not authenticated cannot cause one. */
    public void ended(EndedRequest request) {
        Failure failure = request.failure();
        RequestActivity activity = request.activity();
        if (failure != null && request.token() != null) {
            String keyless = withoutKeys(failure.problem());
            String cause = settings.showsKeys ? String.valueOf(failure.problem().getMessage()) : keyless;
            failedLines.admit(NUMBER.matcher(keyless).replaceAll("")).ifPresent(suppressed -> writers.execute(
                    () -> LOG.warn("request failed: {} failures={} suppressed={} cause={}", describe(request),
                            failure.count(), suppressed, cause)));
        } else if (activity != null && activity.operations() > 0) {
            Duration time = activity.isLongPoll() ? activity.operationTime() : request.elapsed();
            if (time.compareTo(settings.slow) >= 0) {
                logSlow(request, SlowCause.of(activity, time));
            }
        }
    }

    private void logSlow(EndedRequest request, SlowCause cause) {
        slowLines.admit(cause.summary()).ifPresent(suppressed -> writers.execute(
                () -> LOG.info("request slow: {} operations={} suppressed={} cause={}", describe(request),
                        request.operations(), suppressed, cause.text(this::nameOf))));
    }

    /** The detail of a problem without its key. A problem that quotes another one may lack the field {@code key}. */
    static String withoutKeys(Problem problem) {
        if (problem.kind() == Problem.Kind.INCOMPLETE) {
            return "some keys of an import could not be written"; // its detail may quote the backup
        }
        String detail = String.valueOf(problem.getMessage());
        return problem.members("").get("key") instanceof String key
                ? detail.replace('"' + key + '"', HIDDEN)
                : QUOTED_KEY.matcher(detail).replaceAll(HIDDEN);
    }

    private String describe(EndedRequest request) {
        List<Key> keys = keysOf(request);
        String line = "method=" + request.method() + " route=" + Objects.requireNonNullElse(request.route(), "-")
                + " status=" + request.status() + " client=" + request.client() + " slot=" + slotsOf(keys)
                + " millis=" + request.elapsed().toMillis();
        return settings.showsKeys && !keys.isEmpty()
                ? line + " key=" + keys.stream().map(RequestLines::quoted).collect(Collectors.joining(","))
                : line;
    }

    private static String quoted(Key key) {
        return '"' + key.text().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private List<Key> keysOf(EndedRequest request) {
        Failure failure = request.failure();
        RequestActivity activity = request.activity();
        if (failure != null && failure.key() != null) {
            return List.of(failure.key());
        }
        return activity != null && !activity.keys().isEmpty()
                ? activity.keys().stream().limit(MAX_KEYS).toList()
                : Optional.ofNullable(request.path()).flatMap(keyOfPath).stream().toList();
    }

    private String slotsOf(List<Key> keys) {
        int slots = keys.isEmpty() ? 0 : status.latest().map(known -> known.slots().total()).orElse(0);
        if (slots == 0) {
            return "-";
        }
        SlotSpace space = new SlotSpace(Integer.numberOfTrailingZeros(slots));
        return keys.stream().map(key -> Integer.toString(space.slotOf(key.id()).index()))
                .collect(Collectors.joining(","));
    }

    private String nameOf(Contact replica) {
        return status.latest().stream().flatMap(known -> known.nodes().stream())
                .filter(peer -> peer.id().equals(replica.id())).map(NodeStatus.Peer::name).findFirst()
                .orElseGet(replica.endpoint()::toString);
    }

    /** Waits for the lines that are being written. */
    @Override
    public void close() {
        writers.close();
    }
}
