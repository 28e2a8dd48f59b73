package io.kadmos.config;

/** How much two names differ. */
final class Similarity {

    /** A name is a misspelt one if at most every fifth letter is wrong, and two may be in any case. */
    private static final int LETTERS_PER_MISTAKE = 5;
    private static final int MISTAKES = 2;
    /** Longer names are no setting's; the work grows with the square. */
    private static final int MAX_LENGTH = 200;

    private Similarity() {}

    /** Whether one name may be meant for the other. */
    static boolean isClose(String one, String other) {
        int allowed = Math.max(MISTAKES, Math.min(one.length(), other.length()) / LETTERS_PER_MISTAKE);
        return Math.abs(one.length() - other.length()) <= allowed && other.length() <= MAX_LENGTH
                && edits(one, other) <= allowed;
    }

    /** Whether two names differ so little that one must be a typing mistake for the other. */
    static boolean isTypo(String one, String other) {
        return Math.abs(one.length() - other.length()) <= MISTAKES && edits(one, other) <= MISTAKES;
    }

    /** How many letters have to be inserted, deleted or replaced to make one name the other (Levenshtein). */
    static int edits(String one, String other) {
        int[] above = new int[other.length() + 1];
        for (int j = 0; j < above.length; j++) {
            above[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int[] row = new int[above.length];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int replaced = above[j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
            }
            above = row;
        }
        return above[other.length()];
    }
}
