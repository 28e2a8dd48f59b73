package io.kadmos.observability;

import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.server.observation.DefaultServerRequestObservationConvention;
import org.springframework.http.server.observation.ServerHttpObservationDocumentation.LowCardinalityKeyNames;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.stereotype.Component;

/**
 * Records {@code http.server.requests} with Spring's names and tags. Spring's own filter misses requests that are
 * rejected before it, and allocates about fifty objects per request. Thread-safe.
 */
@Component
public final class RequestTimers {

    /** The tag that Micrometer adds to those of the convention for a request that threw nothing. */
    private static final Tag NO_ERROR = Tag.of("error", "none");

    private final Convention convention = new Convention();
    private final MeterRegistry registry;
    private final Map<Kind, Timer> timers = new ConcurrentHashMap<>();

    RequestTimers(MeterRegistry registry) {
        this.registry = registry;
    }

    /** What the requests of one series have in common; each part has few values, whatever clients send. */
    private record Kind(String method, @Nullable String route, int status) {}

    /**
     * Counts one request.
     *
     * @param route one of a fixed set of paths, if it is one of them
     */
    public void responded(HttpServletRequest request, HttpServletResponse response, @Nullable String route,
            Duration elapsed) {
        Kind kind = new Kind(Convention.methodOf(request), route, response.getStatus());
        Timer timer = timers.get(kind);
        if (timer == null) {
            timer = timers.computeIfAbsent(kind, _ -> timer(request, response, route));
        }
        timer.record(elapsed);
    }

    private Timer timer(HttpServletRequest request, HttpServletResponse response, @Nullable String route) {
        var context = new ServerRequestObservationContext(request, response);
        context.setPathPattern(route);
        var tags = StreamSupport.stream(convention.getLowCardinalityKeyValues(context).spliterator(), false)
                .map(each -> Tag.of(each.getKey(), each.getValue())).toList();
        return registry.timer(convention.getName(), Tags.of(tags).and(NO_ERROR));
    }

    /** Spring's convention, extended to the methods of locks and folders, and to requests without a method. */
    private static final class Convention extends DefaultServerRequestObservationConvention {

        private static final Set<String> METHODS = Stream.concat(Stream.of(HttpMethod.values()).map(HttpMethod::name),
                Stream.of("LOCK", "UNLOCK", "PROPFIND", "MKCOL", "COPY", "MOVE", "PROPPATCH"))
                .collect(Collectors.toUnmodifiableSet());

        static String methodOf(@Nullable HttpServletRequest request) {
            String method = request == null ? null : request.getMethod();
            return method != null && METHODS.contains(method) ? method : "UNKNOWN";
        }

        @Override
        protected KeyValue method(ServerRequestObservationContext context) {
            return KeyValue.of(LowCardinalityKeyNames.METHOD, methodOf(context.getCarrier()));
        }
    }
}
