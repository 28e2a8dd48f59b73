package io.kadmos.access.issuer;

import java.io.IOException;

/** Reads the current signing keys of an issuer. Blocks for a limited time. */
@FunctionalInterface
public interface KeySource {

    /** An issuer's {@code iss}, and the text of its JSON Web Key Set. */
    record Published(String issuer, String keySet) {}

    Published fetch() throws IOException;
}
