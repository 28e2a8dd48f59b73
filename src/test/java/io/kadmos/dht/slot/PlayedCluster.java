package io.kadmos.dht.slot;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.BootstrappedClusterFixture;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.AskRelease;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotStatus;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.transfer.LoneReplica;
import io.kadmos.dht.storage.ClosedTimestamps;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;

/**
 * The slots and rows of one node of a {@link BootstrappedClusterFixture}, in virtual time. All responses about slots
 * are faked, including the node's own. By default, every node has finished its pre-copy, grants every request, is
 * active and has no rows.
 */
public final class PlayedCluster {

    public static final Duration TICK = ofSeconds(1);
    public static final Duration REPLACE_AFTER = ofSeconds(20);
    public static final Duration RETIRE_AFTER = ofSeconds(10);
    /** Long enough for a few calls, and shorter than every pause and timeout. */
    public static final Duration MOMENT = ofMillis(30);
    /** A member that is unknown to all nodes. */
    public static final Member OUTSIDER = LoneReplica.OTHER;
    public static final Slot SLOT = new Slot(0);
    private static final Duration SYNC = ofMillis(5);

    public final BootstrappedClusterFixture village = new BootstrappedClusterFixture("self", "second", "third",
            "newcomer");
    public final Member self = village.member("self");
    public final Member second = village.member("second");
    public final Member third = village.member("third");
    /** The only node that is still joining. */
    public final Member joiner = village.member("newcomer");
    public final List<Member> present = List.of(self, second, third);
    public final List<Member> successors = List.of(second, third, joiner);
    public final Membership membership = village.membership(self);
    public final ManualDisk disk = new ManualDisk();
    public final NodeMetadata metadata = new NodeMetadata(disk);
    public final List<NodeEvent> events = new ArrayList<>();
    public final SlotContext context;
    private final BootstrapRecord bootstrapRecord = new BootstrapRecord(List.of(second), 1, new SlotSpace(8));
    private final List<Asked> asked = new ArrayList<>();
    private final Set<Id> silent = new HashSet<>();
    private final Map<Class<?>, Function<Request, Response>> responses = new HashMap<>();
    private Duration roundTrip = ofMillis(1);

    private record Asked(Id node, Request request) {}

    /** Creates a node that is not a member of any of the 256 slots. */
    public PlayedCluster() {
        EventLoop loop = village.loop();
        PromiseCeiling ceiling = new PromiseCeiling(metadata, loop);
        HybridClock clock = new HybridClock(0);
        ClosedTimestamps closedTimestamps = new ClosedTimestamps(metadata, ceiling, clock, loop, TICK);
        Rows rows = PlainRows.of(disk, ceiling, 1 << 20, _ -> {});
        SlotTable table = new SlotTable(self, new SlotStates(disk), rows, new DiskTrust(self, 0));
        table.adopt(bootstrapRecord);
        MemberCalls calls = new MemberCalls((to, request, call, done) -> ask(to.id(), request, call.timeout(), done),
                loop, membership::contactOrOwn);
        context = new SlotContext(table, rows, closedTimestamps, calls, loop, new SplittableRandom(1), clock,
                new SlotSettings(TICK, REPLACE_AFTER, RETIRE_AFTER, TICK, 1, TICK), events::add);
        present.forEach(member -> village.enter(member, NodeState.ACTIVE));
    }

    /** Assigns these members to the first {@code count} slots in the first epoch, by reloading the table. */
    public List<Slot> place(int count, List<Member> members) {
        List<Slot> slots = IntStream.range(0, count).mapToObj(Slot::new).toList();
        SlotState first = SlotState.first(new Configuration(1, members), self);
        new SlotStates(disk).save(slots.stream().collect(Collectors.toMap(slot -> slot, _ -> first)), () -> {});
        disk.sync();
        context.table().load(problem -> assertThat(problem).isEmpty());
        context.table().adopt(bootstrapRecord);
        return slots;
    }

    /** The node learns the members of the next epoch. */
    public void move(Slot slot, List<Member> members) {
        Configuration before = state(slot).current();
        context.table().learn(slot,
                new ConfigurationTransition(before, new Configuration(before.epoch() + 1, members)));
    }

    /** The node completes the state transfer of a slot. */
    public void activate(Slot slot) {
        context.table().activate(slot, state(slot).transition(), Set.of(), () -> {});
        disk.sync();
    }

    public void change(Slot slot, UnaryOperator<SlotState> step) {
        context.table().replace(Map.of(slot, step.apply(state(slot))), () -> {});
    }

    public SlotState state(Slot slot) {
        return context.table().state(slot).orElseThrow();
    }

    public <R extends Request> void reply(Class<R> kind, Function<R, Response> reply) {
        responses.put(kind, request -> reply.apply(kind.cast(request)));
    }

    public void refuse(Class<? extends Request> kind) {
        responses.put(kind, _ -> new Response.NotActive());
    }

    /** Makes slot requests to this member time out. */
    public void silence(Member member) {
        silent.add(member.node());
    }

    public void delayResponses(Duration time) {
        roundTrip = time;
    }

    /** All requests of this type sent to a member so far. */
    public <R extends Request> List<R> asked(Member member, Class<R> kind) {
        return asked.stream().filter(each -> each.node().equals(member.node())).map(Asked::request)
                .filter(kind::isInstance).map(kind::cast).toList();
    }

    /** The node whose response is being faked. */
    public Id askedLast() {
        return asked.getLast().node();
    }

    /** Advances the time until a member has received a request of this type, and returns the elapsed time. */
    public Duration untilAsked(Member member, Class<? extends Request> kind) {
        Duration waited = Duration.ZERO;
        while (asked(member, kind).isEmpty()) {
            assertThat(waited).isLessThan(REPLACE_AFTER);
            pass(SYNC);
            waited = waited.plus(SYNC);
        }
        return waited;
    }

    public void pass(Duration time) {
        for (long left = time.dividedBy(SYNC); left > 0; left--) {
            village.pass(SYNC);
            disk.sync();
        }
    }

    private void ask(Id node, Request request, Duration timeout, Consumer<CallResult> done) {
        asked.add(new Asked(node, request));
        if (silent.contains(node)) {
            village.loop().schedule(timeout, () -> done.accept(new CallResult.TimedOut()));
        } else {
            Response reply = responses.getOrDefault(request.getClass(), PlayedCluster::agree).apply(request);
            village.loop().schedule(roundTrip, () -> done.accept(reply instanceof Response.Unsupported
                    ? CallResult.UNSUPPORTED
                    : new CallResult.Responded(reply, roundTrip)));
        }
    }

    private static Response agree(Request request) {
        return switch (request) {
            case PreCopy(var slots, _) -> new Response.PreCopied(slots.stream().map(SlotEpoch::slot).toList());
            case PrepareReconfiguration(var slots, _) -> grant(slots);
            case AcceptReconfiguration(var slots, _) -> grant(slots);
            case AnnounceTransitions(var reported) -> new Response.SlotStatuses(reported.stream()
                    .map(each -> new SlotStatus(new SlotEpoch(each.slot(), each.transition().epoch()), true))
                    .toList());
            case Request.AskView _ -> new Response.View(0, false, List.of(), List.of());
            case AskRelease _ -> new Response.Released();
            case ListRows _ -> new Response.Rows(List.of(), false);
            case ListSlots(var requests) -> new Response.SlotsListed(
                    requests.stream().<Response>map(_ -> new Response.Rows(List.of(), false)).toList());
            default -> new Response.Unsupported();
        };
    }

    private static Response grant(List<SlotEpoch> slots) {
        return new Response.ReconfigurationVerdicts(
                slots.stream()
                        .<ReconfigurationVerdict>map(where -> new ReconfigurationVerdict.Granted(where.slot(), null))
                        .toList());
    }
}
