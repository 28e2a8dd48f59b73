package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.RangePage;
import io.kadmos.format.Digests;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.http.watch.LongPolls;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.limits.Reserved;

/**
 * {@code GET /kv/?consistency=snapshot}: all keys of a range at one moment, in one response with an ETag. With
 * {@code ?wait}, it is a long poll. Thread-safe.
 */
@Component
public record PrefixSnapshots(KeyValueService service, LongPolls waits) {

    /** Writes the response. */
    void handle(Exchange exchange, Query parameters, ListingQuery query, PageFormat format) throws IOException {
        if (query.range().isFolded() || parameters.once(Parameter.LIMIT).isPresent()) {
            throw new Problem(Kind.BAD_REQUEST, "a snapshot has all keys of its range, so \"limit\" and \"delimiter\""
                    + " must be omitted");
        }
        String prefix = parameters.partOfKey(Parameter.PREFIX);
        Conditions conditions = EntityTags.conditions(exchange.request());
        AtomicReference<Version> latest = new AtomicReference<>();
        Supplier<@Nullable Reserved<RangePage>> takeIfChanged = () -> {
            Reserved<RangePage> page = service.snapshot(exchange.requester(), query.range(), query.detail());
            Version tag = tag(page.get());
            latest.set(tag);
            if (conditions.hold(Optional.of(tag))) {
                return page;
            }
            page.close();
            return null;
        };
        try (Reserved<RangePage> changed = parameters.once(Parameter.WAIT).isPresent()
                ? waits.awaitPrefix(exchange, prefix, takeIfChanged)
                : takeIfChanged.get()) {
            Version tag = Objects.requireNonNull(latest.get());
            HttpServletResponse response = exchange.response();
            response.setHeader("ETag", EntityTags.of(tag));
            response.setHeader("Kadmos-Version", tag.text());
            response.setHeader("Kadmos-Consistency", "snapshot");
            response.setHeader("Cache-Control", "no-cache");
            if (changed == null) {
                response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
            } else {
                response.setContentType("application/json");
                Listings.sendWithValues(changed.get(), format, exchange);
            }
        }
    }

    /** A hash of the keys and their versions. It omits tombstones, which replicas drop at different times. */
    private static Version tag(RangePage page) {
        MessageDigest hash = Digests.named("SHA-256");
        page.keys().forEach(key -> hash
                .update((key.name() + '\n' + key.version().text()).getBytes(StandardCharsets.UTF_8)));
        ByteBuffer digest = ByteBuffer.wrap(hash.digest());
        return new Version(digest.getLong(), digest.getLong());
    }
}
