package io.kadmos.http;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import io.kadmos.http.problem.ProxyPrefix;

/**
 * Serves {@code /v3/api-docs}: the OpenAPI document of every path of this node. The document is written by hand,
 * because no generator sees what the servlet of {@code /kv} does; a test calls what it describes.
 */
@RestController
final class DocumentController {

    /** The document changes only with the release of the node. */
    private static final Duration FRESH = Duration.ofMinutes(1);

    private final Resource document = new ClassPathResource("openapi.json");

    @GetMapping("/v3/api-docs")
    ResponseEntity<byte[]> document(HttpServletRequest request) throws IOException {
        String prefix = ProxyPrefix.of(request);
        String text = document.getContentAsString(StandardCharsets.UTF_8).replace("\"url\": \"/\"",
                "\"url\": \"" + (prefix.isEmpty() ? "/" : prefix) + "\"");
        // As a resource it would be cut by Range, and not sent at all to a client whose Content-Type is */*.
        return ResponseEntity.ok().cacheControl(CacheControl.maxAge(FRESH)).contentType(MediaType.APPLICATION_JSON)
                .varyBy(ProxyPrefix.HEADER).body(text.getBytes(StandardCharsets.UTF_8));
    }
}
