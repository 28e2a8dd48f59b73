package io.kadmos.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.boot.web.servlet.FilterRegistration;
import org.springframework.stereotype.Component;

/**
 * Sets the console's content security policy: pages run only their own scripts and contact only the node that served
 * them. A stored value therefore cannot run in the console, and the console cannot reach other hosts.
 */
@Component
@FilterRegistration(urlPatterns = "/console/*")
final class ConsoleHeaders implements Filter {

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletResponse headers = (HttpServletResponse) response;
        headers.setHeader("Content-Security-Policy", POLICY);
        headers.setHeader("X-Content-Type-Options", "nosniff");
        headers.setHeader("Referrer-Policy", "no-referrer");
        // The pages change when the node is upgraded, and revalidation is cheap.
        headers.setHeader("Cache-Control", "no-cache");
        chain.doFilter(request, response);
    }
}
