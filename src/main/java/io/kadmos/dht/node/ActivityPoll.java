package io.kadmos.dht.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.Roster;
import io.kadmos.dht.status.SlotActivity;

/**
 * Asks nodes which slots they serve. A decision spreads by gossip, but only the members know whether its state transfer
 * has ended.
 *
 * <p>
 * The request is a listing of an empty range, for which older releases list one key. Since 0.2.0, the response names
 * the slots and epochs that the node serves, unless they are as expected (protocol.md R21). A node that serves other
 * slots may know newer configurations, so the poll fetches them. Event loop only.
 */
final class ActivityPoll {

    private static final KeyRange NO_KEYS = KeyRange.of("", "").before("");

    private final GatewayContext gateway;
    private final BiConsumer<Member, Runnable> comparison;
    private final Consumer<List<SlotActivity>> done;
    /** The epoch of each slot that a node serves. The order of iteration has no effect. */
    private final Map<Id, Map<Slot, Integer>> served = new HashMap<>();
    private EventLoop.Timer timer = () -> {};
    private boolean isOver;

    /** A poll that has not started; {@code comparison} asks a node for newer configurations, and may never end. */
    ActivityPoll(GatewayContext gateway, BiConsumer<Member, Runnable> comparison, Consumer<List<SlotActivity>> done) {
        this.gateway = gateway;
        this.comparison = comparison;
        this.done = done;
    }

    /** Reports all slots in ascending order within the call's timeout. A node that is silent is active in none. */
    void start(Set<Id> nodes, Call call) {
        List<Roster.Duty> duties = gateway.table().roster().ofNodes().values().stream()
                .filter(duty -> nodes.contains(duty.member().node())).toList();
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
        List<SlotActivity> slots = new ArrayList<>();
        for (SlotState state : gateway.table().states()) {
            slots.add(activity(new Slot(slots.size()), state.transition()));
        }
        done.accept(slots);
    }

    private SlotActivity activity(Slot slot, ConfigurationTransition known) {
        Set<Id> active = new HashSet<>();
        boolean isOutdated = false;
        for (Map.Entry<Id, Map<Slot, Integer>> node : served.entrySet()) {
            Integer epoch = node.getValue().get(slot);
            if (epoch != null && epoch == known.epoch()) {
                active.add(node.getKey());
            }
            isOutdated |= epoch != null && Integer.compareUnsigned(epoch, known.epoch()) > 0;
        }
        return new SlotActivity(known, active, isOutdated);
    }
}
