package io.kadmos.dht.kademlia;

import io.kadmos.dht.id.Contact;

/** A contact on a lookup's shortlist, and the state of the request to it. */
final class Candidate {

    /** A contact that is silent at one address is tried at one other, in case another node knows where it moved. */
    private static final int MAX_ATTEMPTS = 2;

    private Contact contact;
    private int hop;
    private int attempts;
    private Progress progress = Progress.HEARD_OF;

    Candidate(Contact contact, int hop) {
        this.contact = contact;
        this.hop = hop;
    }

    enum Progress {
        /** Reported by a node or taken from the routing table; not queried yet. */
        HEARD_OF,
        /** Queried; occupies one of the α concurrent requests. */
        WAITING,
        /** Queried but slower than usual, so it no longer counts towards α. A late response still counts. */
        OVERDUE,
        /** Overdue for so long that the lookup may finish without it. A response before then still counts. */
        ABANDONED, ANSWERED, FAILED
    }

    Contact contact() {
        return contact;
    }

    int hop() {
        return hop;
    }

    boolean is(Progress expected) {
        return progress == expected;
    }

    /** Whether the contact can still become one of the closest responsive contacts. */
    boolean isViable() {
        return progress != Progress.FAILED && progress != Progress.ABANDONED;
    }

    /** Whether the contact has responded or can still respond in time. */
    boolean isViableAndOnTime() {
        return isViable() && progress != Progress.OVERDUE;
    }

    boolean isUnderWay() {
        return progress == Progress.WAITING || progress == Progress.OVERDUE || progress == Progress.ABANDONED;
    }

    void ask() {
        attempts++;
        progress = Progress.WAITING;
    }

    void become(Progress next) {
        progress = next;
    }

    /** Records an alternative address for a contact that did not respond at its known address. */
    void heardElsewhere(Contact named, int atHop) {
        boolean elsewhere = !named.endpoint().equals(contact.endpoint());
        if (progress == Progress.FAILED && elsewhere && attempts < MAX_ATTEMPTS) {
            contact = named;
            hop = atHop;
            progress = Progress.HEARD_OF;
        }
    }
}
