package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;
import org.springframework.util.AntPathMatcher;
import org.springframework.util.PathMatcher;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;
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

    private static final PathMatcher PATTERNS = new AntPathMatcher();

    private final SingletonSupplier<Set<String>> controllers;

    /** Also has the paths of the actuator, if it shares the port. */
    private final SingletonSupplier<List<String>> patterns;

    private final SingletonSupplier<List<KeyRoute>> keyRoutes;

    /** A front end and its labels, which are built once because every request needs one. */
    private record KeyRoute(FrontEnd frontEnd, String prefix, String withKey) {

        KeyRoute(FrontEnd frontEnd) {
            this(frontEnd, frontEnd.paths().prefix(), frontEnd.paths().prefix() + "{key}");
        }
    }

    Routes(ObjectProvider<FrontEnd> frontEnds,
            @Qualifier("requestMappingHandlerMapping") ObjectProvider<RequestMappingHandlerMapping> mapping,
            ObjectProvider<RequestMappingInfoHandlerMapping> all) {
        this.keyRoutes = SingletonSupplier.of(() -> frontEnds.stream().map(KeyRoute::new).toList());
        this.controllers = SingletonSupplier.of(() -> paths(mapping.getObject()));
        this.patterns = SingletonSupplier.of(() -> all.stream().flatMap(each -> paths(each).stream()).toList());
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

    /**
     * Checks the raw path of a request that no front end serves.
     *
     * @throws Problem as the servlet of the path would, if no controller serves it either
     */
    public void requireController(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (patterns.obtain().stream().noneMatch(pattern -> PATTERNS.match(pattern, path))) {
            frontEnd(request.getServletPath() + "/").ifPresent(near -> near.paths().parse(path));
            throw Problem.ofStatus(HttpServletResponse.SC_NOT_FOUND);
        }
    }

    private @Nullable KeyRoute keyRoute(String rawPath) {
        for (KeyRoute each : keyRoutes.obtain()) {
            if (rawPath.startsWith(each.prefix) || each.frontEnd.paths().isRoot(rawPath)) {
                return each;
            }
        }
        return null;
    }

    private static Set<String> paths(RequestMappingInfoHandlerMapping mapping) {
        return mapping.getHandlerMethods().keySet().stream().flatMap(each -> each.getPatternValues().stream())
                .collect(Collectors.toUnmodifiableSet());
    }
}
