package io.kadmos.dht.membership;

import java.util.List;

/** For tests of parts that need a membership and do not use it. */
public final class IdleMembership {

    private IdleMembership() {}

    /** The membership of a node that knows nobody and is never started. */
    public static Membership membership() {
        return new MembershipFixture(1).settle("hermit", 1, List.of("hermit"), List.of()).membership();
    }
}
