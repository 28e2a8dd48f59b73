package io.kadmos.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.view.RedirectView;

/** Maps the paths of the console's pages. A request for the root is redirected to the console. */
@Component
final class ConsolePages implements WebMvcConfigurer {

    /** The load balancers of Google, AWS and Azure, which check the root by default, and accept only 200. */
    private static final List<String> HEALTH_CHECKERS = List.of("GoogleHC/", "ELB-HealthChecker/",
            "Load Balancer Agent");

    @Override
    public void addViewControllers(ViewControllerRegistry registry) {
        registry.addRedirectViewController("/", "/console/");
        registry.addRedirectViewController("/console", "/console/");
        registry.addViewController("/console/").setViewName("forward:/console/index.html");
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(new HandlerInterceptor() {

            @Override
            public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
                String agent = String.valueOf(request.getHeader("User-Agent"));
                boolean isHealthCheck = HEALTH_CHECKERS.stream().anyMatch(agent::startsWith);
                if (isHealthCheck) {
                    response.setHeader("Cache-Control", "no-store");
                }
                return !isHealthCheck;
            }

            // Below a proxy's prefix the redirect is relative, which is right even if the proxy rewrites redirects.
            @Override
            public void postHandle(HttpServletRequest request, HttpServletResponse response, Object handler,
                    @Nullable ModelAndView redirect) {
                if (redirect != null && request.getHeader("X-Forwarded-Prefix") != null) {
                    redirect.setView(new RedirectView("console/"));
                }
            }
        }).addPathPatterns("/", "/console");
    }
}
