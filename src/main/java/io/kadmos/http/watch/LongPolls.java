package io.kadmos.http.watch;

import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.Admission;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.Operations;
import io.kadmos.http.access.ClientNetwork;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.kv.Durations;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.Query;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Long polling, {@code GET /kv/{key}?wait=30s}: delays the response until the key differs from the state that the
 * client knows. That state is the version in {@code If-None-Match}, any value for {@code *}, or absence without the
 * header. Thread-safe; holds no value while it waits on the request thread.
 */
@Component
final class LongPolls implements KeyHandlers.WaitingReads {

    /** Proxies close most idle requests earlier. To wait longer, a client repeats the request. */
    static final Duration MAX = Duration.ofMinutes(5);
    /** How often a waiting request checks whether its client has disconnected. */
    private static final Duration POLL = Duration.ofSeconds(2);

    private final Watches follows;
    private final SubscriberQuota followers;
    private final Admission admission;
    private final Duration deadline;
    private final KeyAccess access;

    LongPolls(Watches follows, @Qualifier("waitingFollowers") SubscriberQuota followers, Admission admission,
            KeyAccess access,
            GatewaySettings settings) {
        this.access = access;
        this.follows = follows;
        this.followers = followers;
        this.admission = admission;
        this.deadline = settings.requestDeadline();
    }

    /** A request that waits. */
    private record Waiting(ClientNetwork network, SubscriberBuffer changes) implements SubscriberQuota.Client {

        @Override
        public void disconnect() {
            changes.end();
        }
    }

    @Override
    public ReadOutcome read(HttpServletRequest request, Key key, Conditions known, Operations traced) {
        Duration timeout = timeout(new Query(request.getQueryString()));
        ReadOutcome news = news(key, known, traced);
        if (news != null || timeout.isZero()) {
            return news != null ? news : read(key, traced);
        }
        KeyAccess.Client client = access.of(request);
        Waiting waiting = new Waiting(client.network(),
                new SubscriberBuffer(admission, () -> {}));
        followers.enter(waiting);
        try {
            news = waitForNews(waiting.changes(), () -> {
                client.require("GET", key); // the permission may have been revoked
                return news(key, known, traced);
            }, new WaitLimit(request, key, System.nanoTime() + timeout.toNanos()));
        } finally {
            waiting.changes().end();
            followers.leave(waiting);
        }
        client.require("GET", key);
        return news != null ? news : read(key, traced);
    }

    /** The deadline of a wait, which also ends when the client disconnects. */
    private record WaitLimit(HttpServletRequest request, Key key, long untilNanos) {

        private boolean isOver() {
            return System.nanoTime() - untilNanos >= 0 || ServedConnection.hasLeft(request);
        }

        private long nextPollNanos() {
            return Math.min(untilNanos, System.nanoTime() + POLL.toNanos());
        }
    }

    /** Returns the new state, or null if the key did not change in time. */
    private @Nullable ReadOutcome waitForNews(SubscriberBuffer changes, Supplier<@Nullable ReadOutcome> look,
            WaitLimit timeout) {
        changes.begin(follows, new WatchedKeys.One(timeout.key()), WatchHandle.NOW);
        changes.awaitLive(deadline);
        ReadOutcome news = look.get();
        ServedConnection.markWaiting(timeout.request());
        while (news == null && !timeout.isOver() && !changes.hasEnded()) {
            news = changes.awaitChange(timeout.nextPollNanos()) ? look.get() : null;
        }
        return news;
    }

    /** Reads the key. Returns null, and holds nothing, if the client knows it already. */
    private @Nullable ReadOutcome news(Key key, Conditions known, Operations traced) {
        ReadOutcome outcome = read(key, traced);
        if (!(outcome instanceof Read(var value)) || !isKnown(value, known)) {
            return outcome;
        }
        value.ifPresent(each -> admission.release(each.body().value().length()));
        return null;
    }

    private ReadOutcome read(Key key, Operations traced) {
        return traced.get(key, Consistency.LINEARIZABLE, admission);
    }

    private static boolean isKnown(Optional<Read.Value> value, Conditions known) {
        Tags tags = known.ifNoneMatch();
        return value.isPresent() == (tags != null) && (tags == null || tags.match(value.map(Read.Value::version)));
    }

    private static Duration timeout(Query query) {
        if (query.once("consistency").filter("local"::equals).isPresent()) {
            throw new Problem(Kind.BAD_REQUEST, "\"wait\" cannot be combined with \"consistency=local\"");
        }
        String text = query.once("wait").orElse("");
        return Durations.parse(text).filter(each -> each.compareTo(MAX) <= 0)
                .orElseThrow(() -> Problem.invalid(Kind.BAD_REQUEST, "wait", text,
                        "a duration such as 500ms, 30s or 5m, and at most " + MAX.toMinutes() + "m"));
    }
}
