package io.kadmos.http.tomcat;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Receives completed requests. Must not block. */
@FunctionalInterface
public interface RequestListener {

    /**
     * Receives one request, on its thread.
     *
     * @param response as it was sent
     * @param route one of a fixed set of paths; null if the request is for none of them
     */
    void responded(HttpServletRequest request, HttpServletResponse response, @Nullable String route, Duration elapsed);
}
