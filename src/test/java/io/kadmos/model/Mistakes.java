package io.kadmos.model;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.kadmos.model.Request.Condition;
import io.kadmos.model.Request.Kind;
import io.kadmos.model.Request.Options;
import io.kadmos.model.Request.Text;

/** The mistaken requests with which each seed ends. They must change nothing. */
final class Mistakes {

    /** The writes of which one gets an unknown outcome, because their statuses differ. */
    static final List<Kind> UNCONFIRMED = List.of(Kind.PUT, Kind.DELETE, Kind.APPEND, Kind.COPY, Kind.LEASE,
            Kind.TRANSACTION);

    private Mistakes() {}

    /** Stores a value and the marker of its folder, and makes each mistake with them. */
    static List<Step> about(String file, Text value, Kind transfer) {
        String folder = file.substring(0, file.indexOf('/') + 1);
        Options once = new Options(Tokens.ADMIN, null, Condition.NONE, "reused");
        Text other = new Text("w" + value.start().substring(1), value.length(), value.label());
        return Stream.of(Request.of(Kind.PUT, file, value).with(once), Request.of(Kind.PUT, file, other).with(once),
                Request.of(Kind.MISSPELT, file, other), Request.of(Kind.OVERSIZED, file, null),
                Request.of(Kind.PUT, folder, new Text("", 0)),
                Request.of(transfer, folder, null).between(folder, "e/")).<Step>map(Step.Send::new).toList();
    }

    /** Sends each kind of update, lock and transaction, then its idempotency key with other content, then a retry. */
    static List<Step> reusedKeys(String file) {
        Request delete = Request.of(Kind.DELETE, file, null);
        Request json = Request.of(Kind.PUT, file, new Text("{}", 0));
        return Stream.of(Kind.APPEND, Kind.PATCH, Kind.LOCK, Kind.LEASE, Kind.TRANSACTION).flatMap(kind -> {
            Request first = keyed(kind, file, 1);
            return Stream.of(kind.isLock() ? delete : json, first,
                    kind == Kind.LEASE ? renewal(file) : Request.of(Kind.HEAD, file, null), keyed(kind, file, 2),
                    first);
        }).<Step>map(Step.Send::new).toList();
    }

    private static Request keyed(Kind kind, String file, int number) {
        Text body = new Text("{\"n\":" + number + "}", 0);
        return (kind == Kind.TRANSACTION
                ? Request.of(kind, "", null).with(List.of(Request.of(Kind.PUT, file, body)))
                : Request.of(kind, file, body)).with(new Options(Tokens.ADMIN, null, Condition.NONE, "reused-" + kind));
    }

    private static Request renewal(String file) {
        return Request.of(Kind.RENEW, file, null)
                .with(new Options(Tokens.ADMIN, Duration.ofMinutes(10), Condition.NONE, null));
    }
}
