package io.kadmos.config.settings;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Warns about characters in a secret that an operator cannot see, and that another node may therefore lack. They stay
 * part of the secret, because an existing cluster depends on its key. A warning never shows a visible character.
 */
final class InvisibleCharacters {

    private static final Map<Integer, String> NAMES = Map.of(0x00, "zero byte, as in UTF-16", 0x09, "tab",
            0x0A, "line feed", 0x0D, "carriage return", 0x20, "space", 0xA0, "no-break space",
            0xFEFF, "byte order mark");
    private static final HexFormat BYTES = HexFormat.ofDelimiter(" ").withPrefix("0x").withUpperCase();
    private static final int MAX_NAMED = 4;

    private InvisibleCharacters() {}

    /** Logs a warning for invisible characters at either end of a secret, naming its setting or file. */
    static void report(String source, String secret) {
        int[] characters = secret.codePoints().toArray();
        int start = 0;
        while (start < characters.length && isInvisible(characters[start])) {
            start++;
        }
        int end = characters.length;
        while (end > start && isInvisible(characters[end - 1])) {
            end--;
        }
        if (start > 0) {
            warn(source + " begins with ", IntStream.of(characters).limit(start));
        }
        if (end < characters.length) {
            warn(source + " ends with ", IntStream.of(characters).skip(end));
        }
        if (secret.indexOf('\uFFFD') >= 0) {
            SettingWarnings.warn(source + " contains bytes that Java could not decode in this locale, such as a byte"
                    + " order mark (0xEF 0xBB 0xBF). The same bytes give another key in a keyring file or in another"
                    + " locale; a secret should be ASCII.");
        }
    }

    private static void warn(String position, IntStream characters) {
        SettingWarnings.warn(position + characters.limit(MAX_NAMED).mapToObj(InvisibleCharacters::describe)
                .collect(Collectors.joining(", ")) + ", which is part of the key: every node must have the same bytes."
                + " A keyring file drops white space at both ends, but kadmos.cluster.secret keeps it. Removing the"
                + " bytes changes the key; see docs/reference/runtime.md#invisible-characters-in-a-secret");
    }

    private static String describe(int character) {
        return BYTES.formatHex(Character.toString(character).getBytes(StandardCharsets.UTF_8)) + " ("
                + NAMES.getOrDefault(character, "U+%04X".formatted(character)) + ")";
    }

    private static boolean isInvisible(int character) {
        return Character.isSpaceChar(character) || Character.isISOControl(character)
                || Character.getType(character) == Character.FORMAT;
    }
}
