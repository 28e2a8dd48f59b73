package io.kadmos.dht.membership;

import java.util.List;

/** Provides a membership for testing code that requires one but does not use it. */
public final class IdleMembership {

    private IdleMembership() {}

    /** The membership of a node that has no peers and is never started. */
    public static Membership membership() {
        return new MembershipFixture(1).settle("hermit", 1, List.of("hermit"), List.of()).membership();
    }
}
