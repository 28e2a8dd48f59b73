package io.kadmos.dht.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.Roster;

/**
 * Asks nodes which slots they serve. A decision spreads by gossip, but only the members know whether its state transfer
 * has ended.
 *
 * <p>
 * The request is a listing of an empty range. The response names
 * the slots and epochs that the node serves, unless they are as expected (protocol.md R21). A node that serves other
 * slots may know newer configurations, so the poll fetches them. Event loop only.
 */
final class ActivityPoll {

    private static final KeyRange NO_KEYS = KeyRange.of("", "").before("");

    private final GatewayContext gateway;
    private final BiConsumer<Member, Runnable> comparison;
    private final Consumer<Map<Id, Map<Slot, Integer>>> done;
    /** The epoch of each slot that a node serves. The order of iteration has no effect. */
    private final Map<Id, Map<Slot, Integer>> served = new HashMap<>();
    private EventLoop.Timer timer = () -> {};
    private boolean isOver;

    /** A poll that has not started; {@code comparison} asks a node for newer configurations, and may never end. */
    ActivityPoll(GatewayContext gateway, BiConsumer<Member, Runnable> comparison,
            Consumer<Map<Id, Map<Slot, Integer>>> done) {
        this.gateway = gateway;
        this.comparison = comparison;
        this.done = done;
    }

    /** Reports within the call's timeout the epoch of each slot that a node serves. Omits a node that is silent. */
    void start(List<Roster.Duty> duties, Call call) {
        timer = gateway.loop().schedule(call.timeout(), this::end);
        Parallel.forEach(duties, duties.size(), (duty, ended) -> gateway.members().ask(duty.member(),
                new ListKeys(NO_KEYS, 1, duty.digest(), 0), call, result -> responded(duty, result, ended)), this::end);
    }

    private void responded(Roster.Duty duty, CallResult result, Runnable ended) {
        if (result instanceof CallResult.Responded(KeysListed listed, _) && listed.served() == null) {
            served.put(duty.member().node(), duty.epochs());
            ended.run();
            return;
        }
        if (result instanceof CallResult.Responded(KeysListed(var slots, _, _), _) && slots != null) {
            served.put(duty.member().node(), Roster.epochs(slots));
        }
        comparison.accept(duty.member(), ended);
    }

    private void end() {
        if (isOver) {
            return;
        }
        isOver = true;
        timer.cancel();
        done.accept(served);
    }
}
