package io.kadmos.config.settings;

/** A value is outside the range of its setting. {@link OriginalValues} restores the value as it was typed. */
final class OutOfRangeException extends SettingException {

    private final String key;
    private final String requirement;

    OutOfRangeException(String key, String value, String min, String max) {
        this(key, value, "between " + min + " and " + max);
    }

    private OutOfRangeException(String key, String value, String requirement) {
        super(Setting.invalid(key, value, requirement));
        this.key = key;
        this.requirement = requirement;
    }

    String key() {
        return key;
    }

    /** The same error with another spelling of the value. */
    SettingException withValue(String value) {
        return Setting.refusal(key, value, requirement);
    }
}
