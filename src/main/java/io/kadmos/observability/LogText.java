package io.kadmos.observability;

/**
 * Escapes characters that would end a log line, control a terminal or change the text direction. The escapes let a
 * reader see what was received. Thread-safe.
 */
final class LogText {

    private LogText() {}

    /** The text with every such character escaped; the same object if there is none. */
    static String clean(String text) {
        return isClean(text) ? text : escaped(text);
    }

    static boolean isClean(String text) {
        return text.chars().noneMatch(LogText::isUnsafe);
    }

    private static String escaped(String text) {
        StringBuilder clean = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isUnsafe(c)) {
                clean.append(switch (c) {
                    case '\n' -> "\\n";
                    case '\r' -> "\\r";
                    case '\t' -> "\\t";
                    default -> String.format("\\u%04x", (int) c);
                });
            } else {
                clean.append(c);
            }
        }
        return clean.toString();
    }

    /** C0 and C1 controls (including ESC), line separators and bidirectional marks. */
    private static boolean isUnsafe(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }
}
