package io.kadmos.config;

/** A converter rejected a value. {@code StartFailures} adds the name of the setting to the message. */
final class ValueNotAllowedException extends IllegalArgumentException {

    private final String allowed;

    ValueNotAllowedException(String allowed) {
        super("must be " + allowed);
        this.allowed = allowed;
    }

    String allowed() {
        return allowed;
    }
}
