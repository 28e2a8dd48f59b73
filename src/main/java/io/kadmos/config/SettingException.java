package io.kadmos.config;

/** A setting is invalid. The one-line message names the setting and states the requirement. */
sealed class SettingException extends RuntimeException permits OutOfRangeException {

    SettingException(String message) {
        super(message);
    }
}
