package io.kadmos.config.startup;

/** Compares names by edit distance. */
final class Similarity {

    /** A name counts as misspelled if at most one letter in five is wrong. Two mistakes are always allowed. */
    private static final int LETTERS_PER_MISTAKE = 5;
    private static final int MISTAKES = 2;
    /** No setting has a longer name, and the cost of a comparison is quadratic. */
    private static final int MAX_LENGTH = 200;

    private Similarity() {}

    /** Whether two names are similar enough to suggest one for the other. */
    static boolean isClose(String one, String other) {
        int allowed = Math.max(MISTAKES, Math.min(one.length(), other.length()) / LETTERS_PER_MISTAKE);
        return Math.abs(one.length() - other.length()) <= allowed && other.length() <= MAX_LENGTH
                && edits(one, other) <= allowed;
    }

    /** Whether two names differ so little that one must be a typing mistake for the other. */
    static boolean isTypo(String one, String other) {
        return Math.abs(one.length() - other.length()) <= MISTAKES && edits(one, other) <= MISTAKES;
    }

    /** The Levenshtein distance between two names. */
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
