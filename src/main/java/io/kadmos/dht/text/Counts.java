package io.kadmos.dht.text;

/** Words a number of things for people. */
public final class Counts {

    private Counts() {}

    /** For example, "1 key" or "2 keys". */
    public static String of(long count, String noun) {
        return of(count, noun, noun + "s");
    }

    /** For an irregular noun, or with a verb: "1 slot has" or "2 slots have". */
    public static String of(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
