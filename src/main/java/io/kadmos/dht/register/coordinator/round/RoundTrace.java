package io.kadmos.dht.register.coordinator.round;

import io.kadmos.dht.event.NodeEvent.Phase;
import io.kadmos.dht.event.NodeEvent.RoundEnd;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;

/** Observes the rounds of operations, to count them or to record the members' replies. Called on the event loop. */
@FunctionalInterface
public interface RoundTrace {

    /** A round begins a phase. */
    Watch begin(Phase phase);

    /** Observes one phase of a round. */
    interface Watch {

        /** The request to a member ended, with or without a response, while the phase was waiting for it. */
        void replied(Member member, CallResult result);

        /** The phase has ended; called once. */
        void ended(RoundEnd end);
    }
}
