package io.kadmos.dht.record;

import java.util.List;

/**
 * The 1 to 15 members that replicate a slot in one epoch, nearest to the slot's point first. Only these members form
 * the slot's quorums (protocol.md C1).
 */
public record Configuration(int epoch, List<Member> members) {

    /** Maximum number of members per slot. */
    public static final int MAX_MEMBERS = 15;

    /** Copies the members and checks their number. */
    public Configuration {
        members = List.copyOf(members);
        if (members.isEmpty() || members.size() > MAX_MEMBERS) {
            throw new IllegalArgumentException("member count must be 1.." + MAX_MEMBERS + ": " + members.size());
        }
    }

    /** The quorum size, ⌊n/2⌋ + 1, which makes any two quorums intersect. */
    public int quorum() {
        return quorumOf(members.size());
    }

    /** The quorum size for this many members. */
    public static int quorumOf(int members) {
        return members / 2 + 1;
    }

    /** Whether a quorum requires every member, which is the case for one or two members. */
    public static boolean needsAll(List<Member> members) {
        return quorumOf(members.size()) == members.size();
    }

    /** The smallest number of members that intersects every quorum: a quorum, or half of an even number. */
    public int half() {
        return members.size() - quorum() + 1;
    }

    /** Whether a node is a member with exactly this disk. */
    public boolean contains(Member member) {
        return members.contains(member);
    }
}
