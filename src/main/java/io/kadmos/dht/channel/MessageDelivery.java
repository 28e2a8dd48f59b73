package io.kadmos.dht.channel;

/**
 * Tracks the delivery of a message handed to the channel. A small message is sent in one datagram, and the sender does
 * not learn whether it arrived. A large message is sent in parts until the peer has acknowledged all of them. Event
 * loop only.
 */
public final class MessageDelivery {

    /** The progress of a message. */
    public enum State {
        /** The message left in a datagram, which may be lost. */
        SENT,
        /** The parts are in flight or queued. Resending the message would only slow it down. */
        UNDER_WAY,
        /** The peer has all of it. */
        DELIVERED,
        /** The message will not arrive: the peer timed out, a limit was exceeded, or the sender abandoned it. */
        FAILED
    }

    static final MessageDelivery SENT = new MessageDelivery(State.SENT);
    static final MessageDelivery FAILED = new MessageDelivery(State.FAILED);

    private State state;

    private MessageDelivery(State state) {
        this.state = state;
    }

    static MessageDelivery underWay() {
        return new MessageDelivery(State.UNDER_WAY);
    }

    /** The progress of the message. */
    public State state() {
        return state;
    }

    /** Ends the delivery, so that the channel sends no further part of a message that the sender no longer needs. */
    public void abandon() {
        end(State.FAILED);
    }

    /** Sets the final state of a transmission in progress. Has no effect if it has already finished. */
    void end(State outcome) {
        if (state == State.UNDER_WAY) {
            state = outcome;
        }
    }
}
