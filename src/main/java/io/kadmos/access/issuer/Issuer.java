package io.kadmos.access.issuer;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@code issuers} in the tokens file.
 *
 * @param url the {@code iss} of its tokens; null for the Kubernetes API server, which reports its own
 * @param jwksFile holds the signing keys, which are then not discovered
 */
public record Issuer(String name, @Nullable String url, String audience, @Nullable Path caFile,
        @Nullable Path jwksFile) {}
