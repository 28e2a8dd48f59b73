package io.kadmos.service.document;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.dht.record.AccessDocument;
import io.kadmos.format.Json;

/**
 * The idempotency records of edits. They are a field of the document's content, so an edit and its record are one
 * write.
 */
record RecentRequests(List<Json> records) {

    static final String FIELD = "requests";
    static final RecentRequests NONE = new RecentRequests(List.of());

    /** The ten minutes in which a retry is recognized, and a margin for the duration of the edit and for clocks. */
    private static final Duration KEPT_FOR = Duration.ofMinutes(12);

    /** The records of a document that have not expired. */
    static RecentRequests of(AccessDocument document, Instant now) {
        return new RecentRequests(AccessContent.parse(document).list(FIELD, Json.class).stream()
                .filter(each -> each.number("until") > now.getEpochSecond()).toList());
    }

    boolean contains(String id) {
        return records.stream().anyMatch(each -> each.text("id").equals(id));
    }

    RecentRequests with(Optional<String> id, Instant now) {
        Optional<Json> added = id
                .map(text -> new Json().put("id", text).put("until", now.plus(KEPT_FOR).getEpochSecond()));
        return new RecentRequests(Stream.concat(records.stream(), added.stream()).toList());
    }
}
