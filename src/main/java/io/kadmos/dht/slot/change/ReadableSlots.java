package io.kadmos.dht.slot.change;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.SlotContext;

/**
 * Finds the slots that some members can list completely. A member that cannot list a slot would never become active in
 * the next epoch, and sealing cannot be undone (protocol.md C9). Event loop only.
 */
final class ReadableSlots {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** The same concurrency as for state transfers, because a page may read 1 MiB from the disk. */
    private static final int AT_ONCE = 32;

    private final SlotContext context;
    private final Consumer<List<Slot>> done;
    private final List<Slot> readable = new ArrayList<>();
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int open;

    /** A search that has not started. {@code done} is called once. */
    ReadableSlots(SlotContext context, Consumer<List<Slot>> done) {
        this.context = context;
        this.done = done;
    }

    void find(List<SlotEpoch> slots, List<Member> members) {
        slots.forEach(where -> readable.add(where.slot()));
        slots.forEach(where -> members.forEach(member -> waiting.add(() -> list(member, where, null))));
        proceed();
    }

    private void list(Member member, SlotEpoch where, @Nullable Key after) {
        open++;
        context.calls().list(member, new ListRows(where, after), TIMEOUT, result -> {
            open--;
            switch (result) {
                case CallResult.Answered(Response.Rows(var rows, var more), _) -> {
                    if (more && !rows.isEmpty()) {
                        list(member, where, rows.getLast().key());
                    }
                }
                case CallResult.Answered(Response.WrongEpoch(var newer), _) -> {
                    context.table().learn(where.slot(), newer);
                    readable.remove(where.slot());
                }
                default -> readable.remove(where.slot());
            }
            proceed();
        });
    }

    private void proceed() {
        while (open < AT_ONCE && !waiting.isEmpty()) {
            waiting.remove().run();
        }
        if (open == 0) {
            done.accept(readable);
        }
    }
}
