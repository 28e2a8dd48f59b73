package io.kadmos.model;

/** Something happened that the model does not allow. */
final class Violation extends AssertionError {

    private final String rule;

    Violation(String rule, String detail) {
        super(rule + ": " + Request.shortened(detail));
        this.rule = rule;
    }

    /** The rule that was broken, in words. */
    String rule() {
        return rule;
    }

    static void require(boolean holds, String rule, Object detail) {
        if (!holds) {
            throw new Violation(rule, String.valueOf(detail));
        }
    }
}
