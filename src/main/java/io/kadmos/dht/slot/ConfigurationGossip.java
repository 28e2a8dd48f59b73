package io.kadmos.dht.slot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.CompareConfigurations;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.Caller;
import io.kadmos.dht.rpc.HandlerRegistry;

/**
 * Spreads configurations: at every tick this node asks one random peer for newer ones (protocol.md C8, C10). The
 * request carries a digest of each group of adjacent slots. The response contains only the slots of groups whose
 * digests differ, at most {@link Request#MAX_BATCH}, and this node asks again if there are more. A request times out
 * after two seconds, and the next tick asks another peer. Event loop only.
 */
public final class ConfigurationGossip {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final SlotContext context;
    private final Supplier<List<Contact>> others;
    private final Caller rpc;

    /** Gossip with these other nodes. */
    public ConfigurationGossip(SlotContext context, Supplier<List<Contact>> others, Caller rpc) {
        this.context = context;
        this.others = others;
        this.rpc = rpc;
    }

    /** Registers the request handler. */
    public void register(HandlerRegistry server) {
        server.on(CompareConfigurations.class, (request, caller, reply) -> reply.accept(compare(request)));
    }

    /** Starts gossiping, until the loop ends. */
    public void start() {
        context.loop().schedule(context.settings().tick(), () -> {
            List<Contact> contacts = others.get();
            if (!contacts.isEmpty()) {
                ask(contacts.get(context.random().nextInt(contacts.size())), () -> {});
            }
            start();
        });
    }

    /**
     * Asks one node for newer configurations. Runs {@code compared} once, when this node has learned all newer ones or
     * a whole batch had nothing new. It never runs if the peer does not respond.
     */
    public void ask(Contact contact, Runnable compared) {
        CompareConfigurations query = new CompareConfigurations(digests());
        rpc.call(contact, query, Call.within(CALL_TIMEOUT), result -> {
            if (result instanceof CallResult.Responded(Response.Transitions(var transitions, var more), _)) {
                context.table().learn(transitions, () -> {});
                if (more && !digests().equals(query.digests())) { // progress, from any response
                    ask(contact, compared);
                } else {
                    compared.run();
                }
            }
        });
    }

    private Response compare(CompareConfigurations request) {
        List<Long> ours = digests();
        int groups = Math.min(ours.size(), request.digests().size());
        List<SlotTransition> news = new ArrayList<>();
        int first = groups == 0 ? 0 : context.random().nextInt(groups);
        boolean more = false;
        for (int i = 0; i < groups; i++) {
            int group = (first + i) % groups;
            if (!ours.get(group).equals(request.digests().get(group))) {
                List<SlotTransition> known = transitions(group);
                more |= news.size() + known.size() > Request.MAX_BATCH;
                known.stream().limit(Request.MAX_BATCH - news.size()).forEach(news::add);
            }
        }
        return new Response.Transitions(news, more);
    }

    private int slotsPerGroup() {
        return Math.max(1, context.table().space().count() / CompareConfigurations.MAX_GROUPS);
    }

    /** Leaves out slots in their first epoch, which every node derives from the bootstrap record. */
    private List<SlotTransition> transitions(int group) {
        List<SlotTransition> known = new ArrayList<>();
        for (int i = 0; i < slotsPerGroup(); i++) {
            Slot slot = new Slot(group * slotsPerGroup() + i);
            context.table().state(slot).map(SlotState::transition).filter(transition -> transition.previous() != null)
                    .ifPresent(transition -> known.add(new SlotTransition(slot, transition)));
        }
        return known;
    }

    private List<Long> digests() {
        List<Integer> epochs = context.table().configurations().stream().map(Configuration::epoch).toList();
        List<Long> digests = new ArrayList<>();
        for (int from = 0; from < epochs.size(); from += slotsPerGroup()) {
            long digest = 0;
            for (int epoch : epochs.subList(from, from + slotsPerGroup())) {
                digest = digest * 0x9e3779b97f4a7c15L + epoch;
            }
            digests.add(digest);
        }
        return digests;
    }
}
