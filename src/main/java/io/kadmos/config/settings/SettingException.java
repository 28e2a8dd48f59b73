package io.kadmos.config.settings;

/** A setting is invalid. The one-line message names the setting and states the requirement. */
public sealed class SettingException extends RuntimeException permits OutOfRangeException {

    public SettingException(String message) {
        super(message);
    }
}
