package io.kadmos.kubernetes;

import java.util.Optional;
import java.util.regex.Pattern;

/** The result of asking the API server for the zone of a Kubernetes node. */
public sealed interface ZoneLookup {

    /** The values that Kubernetes allows for a label, except the empty one. */
    Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9_.]{0,62}");

    /** Whether a text can be the value of a zone label. */
    static boolean isZone(String text) {
        return LABEL_VALUE.matcher(text).matches();
    }

    /** The node is listed; {@code zone} is empty if it has no zone label. */
    record Found(Optional<String> zone) implements ZoneLookup {}

    /** The API server returned no usable response; {@code reason} is a part of a sentence. */
    record Failed(String reason) implements ZoneLookup {}
}
