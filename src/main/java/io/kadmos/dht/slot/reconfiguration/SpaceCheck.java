package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Gather;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.SlotContext;

/**
 * Finds the slots of a batch whose next epoch a quorum has the disk space to begin (protocol.md S4). A member becomes
 * active only after it has stored every value that it lacks, and sealing cannot be undone.
 *
 * <p>
 * Usually a quorum has space for the whole batch, and the check sends no message. Otherwise every member must be able
 * to begin the epoch, because a read of an older record needs either all members or the space to write it again
 * (protocol.md R9). The check then compares their rows page by page. Tombstones need no space (protocol.md S1), so full
 * members that have the same values pass. Event loop only.
 */
final class SpaceCheck {

    private static final Logger LOG = LoggerFactory.getLogger(SpaceCheck.class);
    private static final Call CALL = Call.within(Duration.ofSeconds(2)).inBulk();
    /** A page may read 1 MiB from the disk. */
    private static final int CONCURRENT_SLOTS = 8;
    /** Repair and other batches can use up a member's last bytes, which it does not report at once. */
    private static final long MARGIN_BYTES = Body.MAX_VALUE_BYTES;

    private final SlotContext context;
    private final SlotReconfiguration change;
    /** The remaining space of each staying member that could not store the whole batch. */
    private final Map<Member, Long> freeBytes = new LinkedHashMap<>();
    private final List<Member> sources;

    /** What the check knows about other nodes. A node without a report counts as having space. */
    record Peers(Function<Id, Optional<StorageReport>> storage, Predicate<Id> isSuspect) {}

    SpaceCheck(SlotContext context, SlotReconfiguration change, Peers peers) {
        this.context = context;
        this.change = change;
        this.sources = change.present().stream()
                .filter(member -> change.staying().contains(member) || !peers.isSuspect().test(member.node())).toList();
        long batchBytes = MARGIN_BYTES
                + context.rows().averageBytes() * change.slots().stream().mapToLong(context.rows()::count).sum();
        change.present().stream().filter(change.staying()::contains)
                .forEach(member -> peers.storage().apply(member.node()).map(StorageReport::bytesUntilReserve)
                        .filter(free -> free < batchBytes)
                        .ifPresent(free -> freeBytes.put(member, Math.max(0, free - MARGIN_BYTES))));
    }

    /** Reports once which of these slots may be sealed. */
    void filter(List<Slot> slots, Consumer<List<Slot>> done) {
        if (hasQuorumWithSpace()) {
            done.accept(slots);
            return;
        }
        List<Slot> passed = new ArrayList<>();
        Parallel.forEach(slots, CONCURRENT_SLOTS, (slot, ended) -> new Comparison(slot, mayBeSealed -> {
            if (mayBeSealed) {
                passed.add(slot);
            }
            ended.run();
        }).listAfter(null), () -> {
            if (passed.size() < slots.size() && !change.next().equals(change.present())) {
                LOG.warn("slots cannot move, because full replicas may lack values; free space on their volumes:"
                        + " slots={} nodes={}", slots.size() - passed.size(),
                        freeBytes.keySet().stream().map(member -> member.node().shortHex()).toList());
            }
            done.accept(passed);
        });
    }

    /**
     * Whether enough of the next members have space to form a quorum. A joining replica has already copied the rows.
     */
    private boolean hasQuorumWithSpace() {
        int others = change.staying().size() + change.joiners().size() - freeBytes.size();
        return freeBytes.isEmpty() || others >= Configuration.quorumOf(change.next().size());
    }

    /** The comparison of one slot. */
    private final class Comparison {

        private final SlotEpoch where;
        private final Consumer<Boolean> done;

        Comparison(Slot slot, Consumer<Boolean> done) {
            this.where = new SlotEpoch(slot, context.table().configuration(slot).orElseThrow().epoch());
            this.done = done;
        }

        void listAfter(@Nullable Key after) {
            Map<Member, Response.Rows> pages = new LinkedHashMap<>();
            new Gather<CallResult>(sources,
                    (member, ended) -> context.calls().list(member, new ListRows(where, after), CALL, ended),
                    (member, result) -> {
                        if (result instanceof CallResult.Responded(Response.Rows page, _)) {
                            pages.put(member, page);
                        }
                    }, () -> compare(pages)).start();
        }

        private void compare(Map<Member, Response.Rows> pages) {
            if (!pages.keySet().containsAll(change.staying())) {
                done.accept(false);
                return;
            }
            Key last = pages.values().stream().filter(page -> page.more() && !page.rows().isEmpty())
                    .map(page -> page.rows().getLast().key()).min(Key.BY_ID).orElse(null);
            NavigableMap<Key, Map<Member, Ballot>> rows = new TreeMap<>(Key.BY_ID);
            pages.forEach((member, page) -> page.rows().forEach(
                    row -> rows.computeIfAbsent(row.key(), _ -> new LinkedHashMap<>()).put(member, row.accepted())));
            compareNext((last == null ? rows : rows.headMap(last, true)).entrySet().iterator(), last);
        }

        private void compareNext(Iterator<Map.Entry<Key, Map<Member, Ballot>>> rows, @Nullable Key last) {
            while (rows.hasNext()) {
                Map.Entry<Key, Map<Member, Ballot>> row = rows.next();
                var newest = Collections.max(row.getValue().entrySet(), Map.Entry.comparingByValue());
                List<Member> behind = freeBytes.keySet().stream()
                        .filter(member -> !newest.getValue().equals(row.getValue().get(member))).toList();
                if (!behind.isEmpty()) {
                    context.calls().ask(newest.getKey(), new Query(where, row.getKey(), BodyInclusion.IF_SMALL),
                            CALL,
                            result -> reserve(behind, neededBytes(result), () -> compareNext(rows, last)));
                    return;
                }
            }
            if (last == null) {
                done.accept(true);
            } else {
                listAfter(last);
            }
        }

        private void reserve(List<Member> members, long bytes, Runnable next) {
            if (members.stream().anyMatch(member -> bytes > freeBytes.getOrDefault(member, 0L))) {
                done.accept(false);
            } else {
                members.forEach(member -> freeBytes.merge(member, -bytes, Long::sum));
                next.run();
            }
        }

        /** A value of unknown size counts with the maximum size. */
        private static long neededBytes(CallResult result) {
            if (!(result instanceof CallResult.Responded(Response.Current(var header, var body, _), _))) {
                return Body.MAX_VALUE_BYTES;
            }
            if (header == null || header.tombstone()) {
                return 0;
            }
            return body == null ? Body.MAX_VALUE_BYTES : RecordCodec.size(new StoredRecord(header, body));
        }
    }
}
