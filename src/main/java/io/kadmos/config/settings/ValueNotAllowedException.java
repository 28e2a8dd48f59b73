package io.kadmos.config.settings;

/** A converter rejected a value. {@code StartFailures} adds the name of the setting to the message. */
public final class ValueNotAllowedException extends IllegalArgumentException {

    private final String allowed;

    ValueNotAllowedException(String allowed) {
        super("must be " + allowed);
        this.allowed = allowed;
    }

    public String allowed() {
        return allowed;
    }
}
