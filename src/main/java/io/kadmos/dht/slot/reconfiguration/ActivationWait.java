package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;
import java.util.List;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.Successors;

/**
 * Waits after a decision until a quorum of each slot's new members is active, so that a node does not start batches
 * faster than their members can receive them. It polls the members every 50 ms, and ends after five seconds in any
 * case, because some may be down.
 */
final class ActivationWait {

    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final SlotContext context;
    private final Runnable done;
    private final Duration end;
    private List<SlotTransition> moving;

    /** Waits for what was decided. Runs {@code done} once. */
    ActivationWait(SlotContext context, List<SlotTransition> decided, Runnable done) {
        this.context = context;
        this.moving = decided;
        this.done = done;
        this.end = context.loop().uptime().plus(MAX_WAIT);
    }

    void start() {
        if (moving.isEmpty() || context.loop().uptime().compareTo(end) >= 0) {
            done.run();
        } else {
            context.loop().schedule(PAUSE, this::ask);
        }
    }

    private void ask() {
        List<Member> members = moving.stream().flatMap(each -> each.transition().current().members().stream())
                .distinct().toList();
        Successors.ask(context, members, moving, asked -> {
            moving = moving.stream().filter(each -> !asked.active(each.slot()).isWon()).toList();
            start();
        });
    }
}
