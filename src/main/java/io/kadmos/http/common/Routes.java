package io.kadmos.http.common;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

import io.kadmos.dht.id.Key;
import io.kadmos.problem.Problem;

/**
 * Maps paths to their front ends, and to their labels
 * in metrics: a fixed set, whatever paths clients request. Spring knows the paths of
 * controllers only when it has made all of them, so they are looked up at the first use. Callable from any thread.
 */
@Component
public final class Routes {

    private final SingletonSupplier<Set<String>> controllers;

    private final SingletonSupplier<List<KeyRoute>> keyRoutes;

    /** A front end and its labels, which are built once because every request needs one. */
    private record KeyRoute(FrontEnd frontEnd, String prefix, String withKey) {

        KeyRoute(FrontEnd frontEnd) {
            this(frontEnd, frontEnd.paths().prefix(), frontEnd.paths().prefix() + "{key}");
        }
    }

    Routes(ObjectProvider<FrontEnd> frontEnds,
            @Qualifier("requestMappingHandlerMapping") ObjectProvider<RequestMappingHandlerMapping> mapping) {
        this.keyRoutes = SingletonSupplier.of(() -> frontEnds.stream().map(KeyRoute::new).toList());
        this.controllers = SingletonSupplier.of(() -> paths(mapping.getObject()));
    }

    /** The front end that serves a raw path. */
    public Optional<FrontEnd> frontEnd(@Nullable String rawPath) {
        KeyRoute route = rawPath == null ? null : keyRoute(rawPath);
        return route == null ? Optional.empty() : Optional.of(route.frontEnd);
    }

    /** The key that a raw path names; empty if it names no valid key. */
    public Optional<Key> keyOf(@Nullable String rawPath) {
        try {
            return frontEnd(rawPath).map(each -> each.paths().parse(Objects.requireNonNull(rawPath)));
        } catch (Problem _) { // the front end reports it
            return Optional.empty();
        }
    }

    /** The methods of a path's front end, or for other paths those of keys. */
    public String methods(String rawPath) {
        return frontEnd(rawPath).or(() -> frontEnd(KeyPath.PREFIX)).orElseThrow().methods();
    }

    /** The route of a raw path; null if there is none. */
    public @Nullable String of(@Nullable String rawPath) {
        if (rawPath == null) {
            return null;
        }
        KeyRoute route = keyRoute(rawPath);
        if (route != null) {
            return route.frontEnd.paths().isRoot(rawPath) ? route.prefix : route.withKey;
        }
        return controllers.obtain().contains(rawPath) ? rawPath : null;
    }

    private @Nullable KeyRoute keyRoute(String rawPath) {
        for (KeyRoute each : keyRoutes.obtain()) {
            if (rawPath.startsWith(each.prefix) || each.frontEnd.paths().isRoot(rawPath)) {
                return each;
            }
        }
        return null;
    }

    private static Set<String> paths(RequestMappingHandlerMapping mapping) {
        return mapping.getHandlerMethods().keySet().stream().flatMap(each -> each.getPatternValues().stream())
                .collect(Collectors.toUnmodifiableSet());
    }
}
