package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;

import io.kadmos.http.connection.ServedConnection;

/**
 * Sets the content type of a response exactly as it was stored. The servlet API would parse it, and write it with other
 * spaces and another order of parameters.
 */
public final class StoredContentType {

    private StoredContentType() {}

    static void set(HttpServletRequest request, String contentType) {
        ServedConnection.setExactContentType(request, contentType);
    }
}
