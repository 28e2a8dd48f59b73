package io.kadmos.http.admin;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import java.util.Set;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Parameters;
import io.kadmos.http.common.Query;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The rules of every request under {@code /cluster}, {@code /auth} and {@code /demo}: no response may be cached, and a
 * parameter or condition that the handler would ignore is rejected if the client could rely on it.
 */
@Component
final class ClusterRequests implements WebMvcConfigurer, HandlerInterceptor {

    /** Ignoring one of these would apply the request to something else: this node, or all keys. */
    private static final List<String> TARGETS = List.of("node", "key");

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(this).addPathPatterns("/cluster/**", "/auth/**", "/demo/**");
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        response.setHeader("Cache-Control", "no-store");
        if (handler instanceof HandlerMethod method && !request.getMethod().equals("OPTIONS")) {
            Parameters declared = method.getMethodAnnotation(Parameters.class);
            check(new Query(request.getQueryString()), declared == null ? Set.of() : Set.of(declared.value()));
            EntityTags.refuseConditions(request);
        }
        return true;
    }

    private static void check(Query query, Set<String> supported) {
        var _ = query.of(supported);
        for (String name : TARGETS) {
            if (!supported.contains(name) && query.once(name).isPresent()) {
                throw new Problem(Kind.BAD_REQUEST,
                        "the query parameter \"" + name + "\" is not supported on this request");
            }
        }
    }
}
