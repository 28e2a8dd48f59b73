package io.kadmos.dht.slot.recovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.ForceRemoveDisks;
import io.kadmos.dht.message.Request.SurveySlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.RollCall;
import io.kadmos.dht.quorum.RollCall.Heard;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.RecoveryOutcome.Loss;
import io.kadmos.dht.record.RecoveryOutcome.Refused;
import io.kadmos.dht.record.RecoveryOutcome.Report;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.transfer.StateTransferTrial;
import io.kadmos.dht.text.Counts;

/**
 * Recovers slots that have permanently lost a quorum of their disks, on an operator's request (protocol.md §8).
 *
 * <p>
 * Such a slot cannot agree on new members by itself, so all remaining nodes agree in its place, in three steps:
 *
 * <ol>
 * <li>Every remaining node reports its state of every slot.
 * <li>Every remaining node force-removes the lost disks (protocol.md V5).
 * <li>The remaining nodes decide with which members each slot restarts (protocol.md V2). Ordinary reconfigurations take
 * over from there (protocol.md V6).
 * </ol>
 *
 * <p>
 * Every remaining node must respond at every step within five seconds, so that two concurrent recoveries cannot decide
 * differently (protocol.md V1). Otherwise the recovery stops, and the operator starts a new one. A node runs one
 * recovery at a time.
 *
 * <p>
 * An operator can also force-remove a disk whose slots all have a majority among the responding nodes. That only skips
 * the wait for {@code replace-after}: the members reconfigure as usual (protocol.md C9), so an unresponsive node that
 * these slots do not need does not block it. Event loop only.
 */
public final class Recovery {

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final SlotContext context;
    private final Membership membership;
    private final long proposer;
    private boolean running;

    public Recovery(SlotContext context, Membership membership) {
        this.context = context;
        this.membership = membership;
        this.proposer = context.random().nextLong();
    }

    /** Determines what is lost, and recovers it unless the request is a preview. Calls {@code done} once. */
    public void run(RecoveryOrder order, Consumer<RecoveryOutcome> done) {
        if (membership.bootstrapRecord().isEmpty() || running) {
            done.accept(new Refused(running
                    ? "another recovery is in progress on this node"
                    : "this node does not belong to a cluster yet"));
            return;
        }
        running = true;
        new Run(order, membership.bootstrapRecord().get(), outcome -> {
            running = false;
            done.accept(outcome);
        }).start();
    }

    /** One recovery. */
    private final class Run {

        private final RecoveryOrder order;
        private final BootstrapRecord bootstrapRecord;
        private final Consumer<RecoveryOutcome> done;
        private final List<Member> living = new ArrayList<>();
        /** A confirmed request must name these nodes, even if they are members of no slot. */
        private final List<Member> silent = new ArrayList<>();
        private final Set<Member> lost = new HashSet<>();
        private final RecoveryPlan plan = new RecoveryPlan(context.table().space());
        private int recovered;
        /**
         * The number of slots for which an earlier recovery's decree won, and names a disk that has since been lost.
         */
        private int outdated;

        private Run(RecoveryOrder order, BootstrapRecord bootstrapRecord, Consumer<RecoveryOutcome> done) {
            this.order = order;
            this.bootstrapRecord = bootstrapRecord;
            this.done = done;
            lost.addAll(order.lost());
        }

        private void start() {
            living.add(context.self());
            for (Peer peer : membership.peers()) {
                boolean isOurs = bootstrapRecord.clusterId().equals(peer.introduction().clusterId());
                boolean isNamed = lost.contains(peer.asMember());
                if (!isOurs || peer.state() == NodeState.GONE || (isNamed && mayBeLost(peer))) {
                    continue;
                }
                if (isNamed) {
                    refuse(peer.name() + " is alive with the disk " + peer.disk().hex() + ": drain it instead");
                    return;
                }
                if (!peer.isSuspect()) {
                    living.add(peer.asMember());
                } else if (order.intent() == Intent.ACT) {
                    refuse(peer.name() + " does not respond: list it with its disk " + peer.disk().hex()
                            + " if it is also lost, or wait until it returns");
                    return;
                } else {
                    silent.add(peer.asMember());
                }
            }
            survey(0, this::tryStateTransfers);
        }

        /** Whether a node that was named as lost is unresponsive, or joining like a node whose disk is untrusted. */
        private boolean mayBeLost(Peer peer) {
            return peer.isSuspect() || peer.introduction().state() == NodeState.JOINING;
        }

        private void survey(int first, Runnable then) {
            if (first >= context.table().space().count()) {
                then.run();
                return;
            }
            ask(living, new SurveySlots(new Slot(first)), replies -> {
                for (Map.Entry<Member, Response> reply : replies.entrySet()) {
                    if (!(reply.getValue() instanceof Response.Surveyed(var slots))) {
                        refuse(name(reply.getKey()) + " did not report its slots: "
                                + reply.getValue().summary());
                        return;
                    }
                    plan.surveyed(reply.getKey(), slots);
                }
                survey(first + Request.MAX_BATCH, then);
            });
        }

        private void tryStateTransfers() {
            List<StateTransferTrial> trials = plan.trials();
            if (trials.isEmpty() || isForceRemoval()) {
                surveyed();
            } else {
                findBlocked(trials);
            }
        }

        private boolean isForceRemoval() {
            return order.intent() == Intent.FORCE_REMOVE || order.intent() == Intent.PREVIEW_FORCE_REMOVE;
        }

        private void findBlocked(List<StateTransferTrial> trials) {
            if (trials.isEmpty()) {
                survey(0, this::surveyed); // the trials take long, and state transfers continue meanwhile
                return;
            }
            trials.getFirst().run(context.calls(), isBlocked -> {
                if (isBlocked) {
                    plan.block(trials.getFirst().target().slot());
                }
                findBlocked(trials.subList(1, trials.size()));
            });
        }

        private void surveyed() {
            List<Member> missing = Stream.concat(plan.missing().stream(), silent.stream()).distinct().toList();
            if (lost.isEmpty() && order.intent() == Intent.PREVIEW) {
                lost.addAll(missing);
            }
            List<Loss> losses = isForceRemoval() ? plan.needing(lost) : plan.losses(lost);
            if (order.intent() == Intent.PREVIEW || order.intent() == Intent.PREVIEW_FORCE_REMOVE) {
                report(missing, losses);
                return;
            }
            List<Member> unnamed = missing.stream().filter(member -> !lost.contains(member)).toList();
            if (!unnamed.isEmpty() && order.intent() == Intent.ACT) {
                refuse("also missing, but not listed as lost: " + unnamed.stream().map(this::name).toList());
                return;
            }
            if (order.intent() == Intent.FORCE_REMOVE && !losses.isEmpty()) {
                refuse(Counts.of(losses.size(), "slot has", "slots have")
                        + " no majority without this node: restore as many as you can of "
                        + missing.stream().map(this::name).toList() + ", or see POST /cluster/recover");
                return;
            }
            LOG.warn("an operator started a recovery: slots={} lost={} nodes={}", losses.size(),
                    lost.stream().map(this::name).sorted().toList(), living.size());
            forceRemove(List.copyOf(lost), () -> recover(losses, () -> report(missing, losses)));
        }

        private void forceRemove(List<Member> disks, Runnable then) {
            List<Member> batch = disks.subList(0, Math.min(disks.size(), Request.MAX_BATCH));
            if (batch.isEmpty()) {
                then.run();
            } else {
                ask(living, new ForceRemoveDisks(batch),
                        _ -> forceRemove(disks.subList(batch.size(), disks.size()), then));
            }
        }

        private void recover(List<Loss> losses, Runnable then) {
            List<Loss> batch = losses.subList(0, Math.min(losses.size(), Request.MAX_BATCH));
            if (batch.isEmpty()) {
                then.run();
                return;
            }
            new RecoveryDecision(context, living, plan, proposer).start(batch, outcome -> {
                switch (outcome) {
                    case RecoveryDecision.Ended.Decided(var transitions) -> {
                        decided(transitions);
                        recover(losses.subList(batch.size(), losses.size()), then);
                    }
                    case RecoveryDecision.Ended.Stopped(var reason) ->
                        refuse(reason + "; " + Counts.of(recovered, "slot is", "slots are") + " recovered: try again");
                }
            });
        }

        /** Notifies the other nodes of the decision. A node that misses it learns it from this node later. */
        private void decided(List<SlotTransition> transitions) {
            for (SlotTransition each : transitions) {
                if (each.transition().current().members().stream().anyMatch(lost::contains)) {
                    outdated++;
                } else {
                    recovered++;
                }
            }
            context.table().learn(transitions, () -> {});
            living.stream().filter(member -> !member.equals(context.self()))
                    .forEach(member -> context.calls().ask(member,
                            new Request.AnnounceTransitions(transitions), CALL_TIMEOUT, _ -> {}));
        }

        private void report(List<Member> missing, List<Loss> losses) {
            if (outdated > 0) {
                refuse("an interrupted recovery gave " + Counts.of(outdated, "slot")
                        + " to disks that have since been lost; " + Counts.of(recovered, "slot is", "slots are")
                        + " recovered: try again");
            } else {
                done.accept(new Report(bootstrapRecord.clusterId(), missing, losses, recovered));
            }
        }

        private void refuse(String reason) {
            done.accept(new Refused(reason));
        }

        private void ask(List<Member> members, Request request, Consumer<Map<Member, Response>> then) {
            RollCall.ask(context.calls(), members, request, CALL_TIMEOUT, heard -> {
                switch (heard) {
                    case Heard.All(var replies) -> then.accept(replies);
                    case Heard.Silent(var member) ->
                        refuse(name(member) + " does not respond: if it has just failed, try"
                                + " again in ten seconds");
                }
            });
        }

        private String name(Member member) {
            String known = member.equals(context.self())
                    ? membership.introduction().nodeName()
                    : membership.nameOf(member.node()).orElse("node");
            return known + " " + member.node().shortHex() + " with the disk " + member.disk().hex();
        }
    }
}
