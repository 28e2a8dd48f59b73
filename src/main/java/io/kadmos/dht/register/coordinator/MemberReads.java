package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Gather;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.rpc.CallResult;

/**
 * Reads what single members hold, without a quorum, so the results are not linearizable. Event loop only.
 *
 * @param diagnosis names the cause of a key's failure
 */
record MemberReads(GatewayContext gateway, BiFunction<FailureCause, Key, FailureCause> diagnosis) {

    /** See {@link RegisterClient#versions}. */
    void versions(Key key, Call call, Consumer<Map<Member, Optional<Version>>> done) {
        Slot slot = gateway.table().slotOf(key);
        Optional<Configuration> configuration = gateway.table().configuration(slot);
        Map<Member, Optional<Version>> versions = new LinkedHashMap<>();
        if (configuration.isEmpty()) {
            done.accept(versions);
            return;
        }
        Query query = new Query(new SlotEpoch(slot, configuration.get().epoch()), key, BodyInclusion.IF_SMALL);
        new Gather<CallResult>(configuration.get().members(),
                (member, ended) -> gateway.members().ask(member, query, call, ended),
                (member, result) -> versions.put(member, version(result)), () -> done.accept(versions)).start();
    }

    private Optional<Version> version(CallResult result) {
        return result instanceof CallResult.Responded(Response.Current(var header, _, _), _)
                ? new ReplicaValue(header, null).version(gateway.trustedTime())
                : Optional.empty();
    }

    /** Returns the value of the first member that responds, which may be stale. */
    void askOneByOne(Key key, Deadline deadline, Consumer<ReadOutcome> done) {
        Slot slot = gateway.table().slotOf(key);
        gateway.table().configuration(slot).ifPresentOrElse(
                known -> askOneByOne(gateway.members().fastestFirst(known).iterator(),
                        new Query(new SlotEpoch(slot, known.epoch()), key, BodyInclusion.ALWAYS), deadline, done),
                () -> done.accept(new NotApplied(Reason.NO_CONFIGURATION)));
    }

    private void askOneByOne(Iterator<Member> members, Query query, Deadline deadline, Consumer<ReadOutcome> done) {
        if (!members.hasNext() || deadline.hasPassed()) {
            done.accept(new NotApplied(diagnosis.apply(Reason.TIMED_OUT, query.key())));
            return;
        }
        Duration share = deadline.share(2);
        gateway.members().ask(members.next(), query, deadline.call(share), result -> {
            if (result instanceof CallResult.Responded(Response.Current(var header, var body, _), _)) {
                ReplicaValue held = new ReplicaValue(header, body);
                boolean gone = held.unlocked().isExpiredAt(gateway.trustedTime());
                done.accept(gone ? ReplicaValue.NOTHING.read() : held.read());
            } else if (result instanceof CallResult.Responded(Response.WrongEpoch(var newer), _)
                    && newer.isAfter(query.where().epoch())) {
                gateway.table().learn(query.where().slot(), newer);
                askOneByOne(query.key(), deadline, done);
            } else {
                askOneByOne(members, query, deadline, done);
            }
        });
    }
}
