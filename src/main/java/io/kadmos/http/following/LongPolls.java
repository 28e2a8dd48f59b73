package io.kadmos.http.following;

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
import io.kadmos.dht.register.Followed;
import io.kadmos.dht.register.Following;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.http.Admission;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.Operations;
import io.kadmos.http.access.ClientNetwork;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.LengthOfTime;
import io.kadmos.http.kv.Query;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * {@code GET /kv/{key}?wait=30s}: holds a request back until the key has something else than the client knows. That is
 * the value that {@code If-None-Match} names, any value if it is {@code *}, and none if there is no such header.
 * Callable from any thread; runs on the thread of the request, and holds no value while it waits.
 */
@Component
final class LongPolls implements KeyHandlers.WaitingReads {

    /** Proxies end most silent requests earlier; a client that wants to wait longer asks again. */
    static final Duration MAX = Duration.ofMinutes(5);
    /** How soon the place of a client that has gone is free. */
    private static final Duration LOOK = Duration.ofSeconds(2);

    private final Follows follows;
    private final SubscriberQuota followers;
    private final Admission admission;
    private final Duration deadline;
    private final KeyAccess access;

    LongPolls(Follows follows, @Qualifier("waitingFollowers") SubscriberQuota followers, Admission admission,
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
        public void letGo() {
            changes.end();
        }
    }

    @Override
    public ReadOutcome read(HttpServletRequest request, Key key, Conditions known, Operations traced) {
        Duration patience = patience(new Query(request.getQueryString()));
        ReadOutcome news = news(key, known, traced);
        if (news != null || patience.isZero()) {
            return news != null ? news : read(key, traced);
        }
        KeyAccess.Client client = access.of(request);
        Waiting waiting = new Waiting(client.network(),
                new SubscriberBuffer(admission, () -> {}));
        followers.enter(waiting);
        try {
            news = waitForNews(waiting.changes(), () -> {
                client.require("GET", key); // it may have lost the right since
                return news(key, known, traced);
            }, new Patience(request, key, System.nanoTime() + patience.toNanos()));
        } finally {
            waiting.changes().end();
            followers.leave(waiting);
        }
        client.require("GET", key);
        return news != null ? news : read(key, traced);
    }

    /** How long a request waits: no longer than its client. */
    private record Patience(HttpServletRequest request, Key key, long untilNanos) {

        private boolean isOver() {
            return System.nanoTime() - untilNanos >= 0 || ServedConnection.hasLeft(request);
        }

        private long nextLookNanos() {
            return Math.min(untilNanos, System.nanoTime() + LOOK.toNanos());
        }
    }

    /** Null if there were none in time. */
    private @Nullable ReadOutcome waitForNews(SubscriberBuffer changes, Supplier<@Nullable ReadOutcome> look,
            Patience patience) {
        changes.begin(follows, new Followed.One(patience.key()), Following.NOW);
        changes.awaitLive(deadline);
        ReadOutcome news = look.get();
        while (news == null && !patience.isOver() && !changes.hasEnded()) {
            news = changes.awaitChange(patience.nextLookNanos()) ? look.get() : null;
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

    private static Duration patience(Query query) {
        if (query.once("consistency").filter("local"::equals).isPresent()) {
            throw new Problem(Kind.BAD_REQUEST, "\"wait\" cannot be combined with \"consistency=local\"");
        }
        String text = query.once("wait").orElse("");
        return LengthOfTime.parse(text).filter(each -> each.compareTo(MAX) <= 0)
                .orElseThrow(() -> Problem.invalid(Kind.BAD_REQUEST, "wait", text,
                        "a duration such as 500ms, 30s or 5m, and at most " + MAX.toMinutes() + "m"));
    }
}
