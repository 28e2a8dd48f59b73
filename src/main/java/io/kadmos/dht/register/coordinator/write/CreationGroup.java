package io.kadmos.dht.register.coordinator.write;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.GroupPhase.Tally;

/**
 * Creates many keys with one message per member and phase (protocol.md R37).
 *
 * <p>
 * Each key has an ordinary round of CASPaxos, with its own ballot and its own quorums. A round proposes only if a
 * quorum has promised without a record, and nothing is atomic across keys. There is no second round. The outcome of
 * every key that is not reported as created is unknown, so its write must be keyed, and the caller repeats it. Event
 * loop only.
 */
public final class CreationGroup {

    private final GatewayContext gateway;
    private final Deadline deadline;
    private final Map<Key, Write> writes = new HashMap<>();
    private final List<Tally<Prepare>> prepares = new ArrayList<>();

    /** Creates an empty group. */
    public CreationGroup(GatewayContext gateway, Deadline deadline) {
        this.gateway = gateway;
        this.deadline = deadline;
    }

    /** Adds the only write of a key, unless the members of its slot are unknown. */
    public void add(Key key, Write write) {
        Slot slot = gateway.table().slotOf(key);
        Configuration known = gateway.table().configuration(slot).orElse(null);
        if (known != null) {
            writes.put(key, write);
            prepares.add(new Tally<>(known, new Prepare(new SlotEpoch(slot, known.epoch()), key,
                    new Ballot(known.epoch(), gateway.tick(), gateway.proposer()), BodyInclusion.IF_SMALL)));
        }
    }

    /** Runs both phases, and reports the keys whose writes are chosen. */
    public void start(Consumer<List<Key>> done) {
        new GroupPhase<>(gateway, prepares, Request.PrepareAll::new, () -> accept(done))
                .start(deadline.call(deadline.share(2)));
    }

    private void accept(Consumer<List<Key>> done) {
        if (deadline.hasPassed()) {
            done.accept(List.of());
            return;
        }
        List<Tally<Accept>> accepts = new ArrayList<>();
        for (Tally<Prepare> tally : prepares) {
            Prepare prepare = tally.request();
            Write write = Objects.requireNonNull(writes.get(prepare.key()));
            if (mayPropose(tally)
                    && write.decide(new Promises(Collections.nCopies(tally.granted(), ReplicaValue.NOTHING), false),
                            prepare.ballot(), gateway.trustedTime()) instanceof Decision.Propose proposal) {
                accepts.add(new Tally<>(tally.configuration(),
                        new Accept(prepare.where(), prepare.key(), proposal.record())));
            }
        }
        new GroupPhase<>(gateway, accepts, Request.AcceptAll::new, () -> done.accept(
                accepts.stream().filter(CreationGroup::isChosen).map(tally -> tally.request().key()).toList()))
                .start(deadline.call().inBulk().until(this::isTimeUp));
    }

    /**
     * Whether a quorum has promised, and no member has declined. Such a member may have a full disk (protocol.md S2),
     * and would then miss the write.
     */
    static boolean mayPropose(Tally<?> promises) {
        return promises.hasQuorum() && !promises.isDeclined();
    }

    static boolean isChosen(Tally<?> acceptances) {
        return acceptances.hasQuorum();
    }

    /** Keeps the timeout of a bulk call, which counts whole milliseconds, from restarting beyond the deadline. */
    private boolean isTimeUp() {
        return deadline.remaining().toMillis() == 0;
    }
}
