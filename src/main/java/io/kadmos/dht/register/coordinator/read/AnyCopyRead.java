package io.kadmos.dht.register.coordinator.read;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.AsyncSemaphore;
import io.kadmos.dht.register.coordinator.round.Backoff;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.FailureDiagnosis;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.Permit;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.rpc.CallResult;

/**
 * Reads a key that has only one possible value from the first member that has it (protocol.md L4). Unlike a quorum
 * read, it never rewrites the value after a change of epoch. The key is absent if a quorum has no value. Members are
 * asked one at a time, because their responses are large. The reads of a gateway also take turns at each member,
 * which limits the memory of the responses. Event loop only.
 */
public final class AnyCopyRead {

    /** How long a member may take in the first round. Each further round doubles it. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(2);

    private final GatewayContext gateway;
    private final Function<Member, AsyncSemaphore> turns;
    private final Key key;
    private final Deadline deadline;
    private final Consumer<ReadOutcome> done;
    private final Backoff backoff;
    private Duration timeout = FIRST_TIMEOUT;

    public AnyCopyRead(GatewayContext gateway, Function<Member, AsyncSemaphore> turns, Key key, Deadline deadline,
            Consumer<ReadOutcome> done) {
        this.turns = turns;
        this.gateway = gateway;
        this.key = key;
        this.deadline = deadline;
        this.done = done;
        this.backoff = new Backoff(gateway.random());
    }

    /** Starts the run, which reports its outcome once. */
    public void start() {
        Slot slot = gateway.table().slotOf(key);
        Optional<Configuration> configuration = gateway.table().configuration(slot);
        if (configuration.isEmpty()) {
            done.accept(new NotApplied(NotApplied.Reason.NO_CONFIGURATION));
        } else {
            new Round(slot, configuration.get()).askNext();
        }
    }

    /** One request to each member of a configuration, until one has the value. */
    private final class Round {

        private final Query query;
        private final int quorum;
        private final Iterator<Member> members;
        private int absent;
        private boolean hasTimedOut;
        private boolean lacksResponse;

        Round(Slot slot, Configuration configuration) {
            this.query = new Query(new SlotEpoch(slot, configuration.epoch()), key, BodyInclusion.ALWAYS);
            this.quorum = configuration.quorum();
            this.members = gateway.members().fastestFirst(configuration).iterator();
        }

        void askNext() {
            Duration left = deadline.remaining();
            if (members.hasNext() && left.isPositive()) {
                ask(members.next());
            } else if (absent >= quorum) {
                done.accept(ReplicaValue.NOTHING.read());
            } else if (left.isZero() || isCorruptEverywhere()) {
                done.accept(new NotApplied(gateway.diagnosis().explain(NotApplied.Reason.TIMED_OUT, List.of(key))));
            } else {
                timeout = hasTimedOut ? timeout.multipliedBy(2) : timeout;
                gateway.kademlia().lookUpMembers(query.where().slot());
                gateway.loop().schedule(backoff.next(left), AnyCopyRead.this::start);
            }
        }

        /** Whether no intact copy is left. One intact copy is enough, so every member must have reported on its row. */
        private boolean isCorruptEverywhere() {
            return !lacksResponse
                    && gateway.diagnosis().lastingCorruption(key, FailureDiagnosis.TIME_TO_REPAIR).isPresent();
        }

        private void ask(Member member) {
            Permit turn = new Permit(turns.apply(member));
            turn.hold(Deadline.of(attempt(), gateway.loop()),
                    () -> gateway.members().ask(member, query, attempt(), result -> turn.end(this::ended, result)),
                    () -> ended(new CallResult.TimedOut()));
        }

        private Call attempt() {
            Duration left = deadline.remaining();
            return deadline.call(timeout.compareTo(left) < 0 ? timeout : left);
        }

        private void ended(CallResult result) {
            switch (result) {
                case CallResult.Responded(Response.Current(var header, var body, _), _) when header != null
                        && !header.tombstone() ->
                    done.accept(new ReplicaValue(header, body).read());
                case CallResult.Responded(Response.WrongEpoch(var newer), _) when newer
                        .isAfter(query.where().epoch()) -> {
                    gateway.table().learn(query.where().slot(), newer);
                    start();
                }
                default -> {
                    absent += result instanceof CallResult.Responded(Response.Current _, _) ? 1 : 0;
                    lacksResponse |= !(result instanceof CallResult.Responded(var response, _))
                            || response instanceof Response.NotActive;
                    hasTimedOut |= result instanceof CallResult.TimedOut;
                    askNext();
                }
            }
        }
    }
}
