package io.kadmos.dht.register.coordinator.listing;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Merged;
import io.kadmos.dht.register.coordinator.round.Backoff;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;
import io.kadmos.dht.slot.Roster.Duty;

/**
 * Queries the nodes about a range until a majority of every slot's members has responded, and merges their responses
 * (protocol.md R21). It begins with a bare majority if that is near, and asks the other nodes only if it needs them
 * (protocol.md R38). While slots move or nodes start, some nodes are queried again. It calls its listener once. Event
 * loop only.
 */
final class RangeSurvey {

    /**
     * A node exceeds its share of the keys by this many standard deviations about once in tens of thousands of pages.
     */
    private static final int DEVIATIONS = 4;
    /** Each lookup sends several requests to other nodes. */
    private static final int MAX_LOOKUPS = 16;
    private static final int TIMEOUT_DIVISOR = 4;
    /**
     * Each node sends the bodies of its own share. With this many rows, reading a late node's share key by key costs
     * several times as much as the page, and would make a busy cluster slower still. The survey waits for it instead.
     */
    private static final int MANY_ROWS = 256;
    /** Reading one key costs about as much as this many rows of a further response. */
    private static final int ROWS_PER_READ = 32;

    private final RangeContext context;
    private final GatewayContext gateway;
    private final KeyRange range;
    private final int most;
    private final long since;
    private final Deadline deadline;
    private final RangeResponses replies;
    private final Backoff backoff;
    /** Only the first round requests bodies, since their size may be why it did not end in time. */
    private boolean wantsBodies;
    private boolean wantsHidden;
    private boolean mergesTombstones;
    private boolean asksAll;
    private Consumer<Optional<Merged>> done = _ -> {};
    private FailureCause obstacle = Reason.TIMED_OUT;

    /**
     * Requests a number of keys from the start of the range, and whether more exist.
     *
     * @param since selects keys that changed since this HLC timestamp, including deleted ones; 0 selects all keys with
     *     a value
     */
    RangeSurvey(RangeContext context, KeyRange range, int most, long since, ListingDetail detail,
            Deadline deadline) {
        this.context = context;
        this.gateway = context.gateway();
        this.range = range;
        this.most = most;
        this.since = since;
        this.wantsBodies = detail == ListingDetail.SMALL_VALUES;
        this.deadline = deadline;
        this.replies = new RangeResponses(gateway.table(), range, since > 0);
        this.backoff = new Backoff(gateway.random());
    }

    /** Makes the nodes list their hidden tombstones too, by requesting the changes since the first timestamp. */
    RangeSurvey withHiddenTombstones() {
        wantsHidden = true;
        return this;
    }

    /** Makes the result cover all keys of the responses, including the deleted ones. */
    RangeSurvey mergingTombstones() {
        mergesTombstones = true;
        return this;
    }

    /** Omits no node, because a bare majority must read more keys while they are being written. */
    void askAllAtOnce() {
        asksAll = true;
    }

    /** Reports the merged responses, or empty if the deadline passes before all slots are covered. */
    void start(Consumer<Optional<Merged>> listener) {
        done = listener;
        Set<Member> omitted = asksAll ? Set.of() : context.omitted().choose();
        Map<Boolean, List<Duty>> duties = gateway.table().roster().duties().stream()
                .collect(Collectors.partitioningBy(duty -> omitted.contains(duty.member())));
        new Round(duties.getOrDefault(false, List.of()), duties.getOrDefault(true, List.of())).start();
    }

    /** Why the responses of some nodes are missing, as far as is known. */
    FailureCause obstacle() {
        return gateway.diagnosis().explainSlots(obstacle, replies.missing());
    }

    private Merged merge() {
        return mergesTombstones ? replies.mergeWithTombstones() : replies.merge(most);
    }

    private void retry(List<Slot> missing) {
        gateway.traceMissingQuorum(missing.getFirst(), deadline);
        missing.stream().limit(MAX_LOOKUPS).forEach(gateway.kademlia()::lookUpMembers);
        gateway.loop().schedule(backoff.next(deadline.remaining()), () -> {
            if (deadline.hasPassed()) {
                done.accept(Optional.empty());
            } else {
                askAgain(replies.missing());
            }
        });
    }

    private void askAgain(List<Slot> missing) {
        if (missing.isEmpty()) { // since this node learned newer configurations
            done.accept(Optional.of(merge()));
            return;
        }
        wantsBodies = false;
        new Round(gateway.table().roster().duties().stream()
                .filter(duty -> missing.stream().anyMatch(duty.epochs()::containsKey)).toList(), List.of()).start();
    }

    /** Whether waiting for a late node costs less than reading its share of the bodies key by key. */
    private boolean lacksManyBodies() {
        return wantsBodies && replies.rows() >= MANY_ROWS
                && replies.keysWithoutBody() > replies.rows() / ROWS_PER_READ;
    }

    /** One request to each of some nodes, and to the omitted ones if those do not suffice. */
    private final class Round {

        private final List<Duty> first;
        private final Duration began = gateway.loop().uptime();
        private final Set<Member> open = new LinkedHashSet<>();
        /** The open members that have delayed the round once, and are awaited only for their bodies. */
        private final Set<Member> late = new HashSet<>();
        private List<Duty> omitted;
        private boolean isOver;
        private Timer waitLimit = () -> {};

        private Round(List<Duty> first, List<Duty> omitted) {
            this.first = first;
            this.omitted = omitted;
        }

        private void start() {
            ask(first, omitted);
            if (omitted.isEmpty()) {
                awaitAll(Duration.ZERO);
            } else {
                limitWait(deadline.share(TIMEOUT_DIVISOR), this::askOmitted);
            }
        }

        private void ask(List<Duty> asked, List<Duty> others) {
            List<Id> skipped = others.stream().map(duty -> duty.member().node()).limit(ListKeys.MAX_OMITTED).toList();
            for (Duty duty : asked) {
                open.add(duty.member());
                gateway.members().ask(duty.member(), request(duty, skipped), deadline.call(),
                        result -> responded(duty, result));
            }
        }

        private void askOmitted() {
            late.addAll(open);
            late.forEach(context.omitted()::markLate);
            ask(omitted, first);
            omitted = List.of();
            awaitAll(elapsed());
            endUnlessAwaiting();
        }

        /** Waits for all nodes until their responses are overdue, and then only for a quorum. */
        private void awaitAll(Duration atLeast) {
            limitWait(Collections.max(List.of(atLeast, hedgeDelay())), () -> {
                limitWait(deadline.share(TIMEOUT_DIVISOR), this::end);
                if (!lacksManyBodies()) {
                    endIfHeard();
                }
            });
        }

        /** The other nodes have as much work as the first to respond, so they get as much time again. */
        private void awaitRestOfMajority() {
            limitWait(Collections.max(List.of(elapsed(), hedgeDelay().minus(elapsed()))), () -> {
                if (lacksManyBodies()) {
                    limitWait(deadline.share(2 * TIMEOUT_DIVISOR), this::askOmitted);
                } else {
                    askOmitted();
                }
            });
        }

        private void responded(Duty duty, CallResult result) {
            KeysListed listed = result instanceof CallResult.Responded(KeysListed rows, _) ? rows : null;
            if (listed == null) {
                context.omitted().markLate(duty.member());
            } else {
                context.omitted().markResponsive(duty.member());
            }
            if (isOver) {
                return;
            }
            if (listed != null && replies.take(duty, listed)) {
                context.comparison().accept(duty.member());
            } else if (result instanceof CallResult.Responded(NotActive _, _)) {
                obstacle = Reason.NO_INDEX;
            }
            if (obstacle == Reason.TIMED_OUT && listed != null && listed.served() != null) {
                obstacle = Reason.SLOT_INACTIVE;
            }
            open.remove(duty.member());
            if (omitted.isEmpty()) {
                endUnlessAwaiting();
            } else if (open.isEmpty()) {
                endIfMajorityAgrees();
            } else if (open.size() == first.size() - 1) {
                awaitRestOfMajority();
            }
        }

        private void endIfMajorityAgrees() {
            Merged merged = replies.missing().isEmpty() ? merge() : null;
            if (merged == null || merged.undecided() > 1 + merged.candidates().size() / ROWS_PER_READ) {
                askOmitted();
            } else {
                stop();
                done.accept(Optional.of(merged));
            }
        }

        private void endUnlessAwaiting() {
            if (open.isEmpty()) {
                end();
            } else if (open.stream().noneMatch(member -> gateway.members().isLikelyToRespond(member)
                    && (!late.contains(member) || lacksManyBodies()))) {
                endIfHeard();
            }
        }

        private void endIfHeard() {
            if (replies.missing().isEmpty()) {
                end();
            }
        }

        private void end() {
            stop();
            List<Slot> missing = replies.missing();
            if (missing.isEmpty()) {
                done.accept(Optional.of(merge()));
            } else {
                retry(missing);
            }
        }

        private void stop() {
            isOver = true;
            waitLimit.cancel();
        }

        /** Replaces the current limit. The new one does not exceed the deadline. */
        private void limitWait(Duration time, Runnable action) {
            waitLimit.cancel();
            waitLimit = gateway.loop().schedule(Collections.min(List.of(time, deadline.remaining())), action);
        }

        private Duration hedgeDelay() {
            return gateway.members().hedgeDelay(List.copyOf(open), deadline);
        }

        private Duration elapsed() {
            return gateway.loop().uptime().minus(began);
        }
    }

    /** A node holds about the same share of the keys as of the slots, but may hold keys of every folder. */
    private ListKeys request(Duty duty, List<Id> omitted) {
        int wanted = most + 1;
        double share = (double) wanted * duty.epochs().size() / gateway.table().space().count();
        int asked = range.isFolded() ? wanted : (int) Math.ceil(share + DEVIATIONS * Math.sqrt(share));
        return new ListKeys(range, Math.min(asked, wanted), duty.digest(), wantsHidden ? 1 : since, wantsBodies,
                wantsBodies ? omitted : List.of());
    }
}
