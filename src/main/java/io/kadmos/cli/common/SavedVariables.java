package io.kadmos.cli.common;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.Map;

/** The variables that the launcher's shell drops or changes, of which it passes a copy for the user's programs. */
public final class SavedVariables {

    /** Holds Base64 of entries that end with NUL. */
    private static final String NAME = "_KADMOS_SAVED_VARIABLES";

    private SavedVariables() {}

    /** Puts them into the environment of a program. */
    public static void restore(Map<String, String> environment, Terminal terminal) {
        String saved = environment.remove(NAME);
        if (saved == null) {
            return;
        }
        Charset charset = Charset.forName(System.getProperty("native.encoding"));
        for (String entry : new String(Base64.getMimeDecoder().decode(saved), charset).split("\0", -1)) {
            String[] parts = entry.split("=", 2);
            if (entry.indexOf('\uFFFD') >= 0) {
                terminal.warn("the locale cannot represent the variable " + parts[0] + ", so the command lacks it");
            } else if (parts.length == 2) {
                environment.put(parts[0], parts[1]);
            }
        }
    }
}
