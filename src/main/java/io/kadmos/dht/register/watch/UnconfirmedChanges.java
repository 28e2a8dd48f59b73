package io.kadmos.dht.register.watch;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.slot.SlotTable;

/**
 * Buffers the records that members report as accepted, until it is known which are chosen (protocol.md R22). A record
 * is chosen when a quorum has accepted it at one ballot. If no quorum reports that for a while, an identity round has
 * the newest record accepted again, which is then reported like any other change. Event loop only.
 */
final class UnconfirmedChanges {

    /** A quorum should agree within this time after the last report about a key. */
    private static final Duration MAX_WAIT = Duration.ofMillis(250);
    /**
     * A concurrent round would preempt the write of a large value and transfer it again, so the write gets its full
     * time.
     */
    private static final Duration TIMEOUT_WITH_LARGE = Duration.ofSeconds(2);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_CONCURRENT_ROUNDS = 32;
    private static final Call CALL = Call.within(Duration.ofSeconds(5));
    /** Above this backlog, nodes hold back their changes. */
    private static final int BUSY = 4_096;
    /** Number of keys whose last chosen record is remembered, so that late reports of it are ignored. */
    private static final int REMEMBERED = 8_192;

    private final SlotTable table;
    private final RegisterClient registers;
    private final BiConsumer<Key, Summary> chosen;
    private final SequencedMap<Key, Open> open = new LinkedHashMap<>();
    private final SequencedMap<Key, Summary> latest = new LinkedHashMap<>();
    private int rounds;
    private boolean isCheckScheduled;

    /** A key with an accepted record that may be chosen. */
    static final class Open {

        private final long position;
        private final Map<Id, Report> said = new HashMap<>();
        private Duration newsAt = Duration.ZERO;
        private boolean isInRound;

        private Open(long position) {
            this.position = position;
        }

        private boolean isOverdue(Duration now) {
            boolean isSmall = said.values().stream()
                    .allMatch(each -> BodyInclusion.IF_SMALL.carries(each.summary.bytes()));
            return !isInRound && now.minus(newsAt).compareTo(isSmall ? MAX_WAIT : TIMEOUT_WITH_LARGE) > 0;
        }
    }

    /**
     * What a node holds.
     *
     * @param isAccepted whether its replica has accepted it in the epoch of its ballot
     */
    private record Report(Summary summary, boolean isAccepted) {

        private Ballot ballot() {
            return summary.header().accepted();
        }

        private static Report newer(Report a, Report b) {
            int order = a.ballot().compareTo(b.ballot());
            return order < 0 || (order == 0 && b.isAccepted) ? b : a;
        }
    }

    /**
     * @param chosen receives the records that are chosen
     */
    UnconfirmedChanges(RegisterClient registers, BiConsumer<Key, Summary> chosen) {
        this.table = registers.gateway().table();
        this.registers = registers;
        this.chosen = chosen;
    }

    /** Whether the backlog of undecided changes is too large to take more for now. */
    boolean isBusy() {
        return open.size() > BUSY;
    }

    /** The position at which the oldest undecided change was received; {@code otherwise} if there is none. */
    long oldest(long otherwise) {
        return open.isEmpty() ? otherwise : open.firstEntry().getValue().position;
    }

    /** Discards all state. */
    void clear() {
        open.clear();
        latest.clear();
    }

    /** Changes were missed, so earlier reports may be outdated and no longer count towards a quorum. */
    void markUncertain() {
        open.values().forEach(each -> each.said.replaceAll((_, said) -> new Report(said.summary(), false)));
    }

    /** Processes the changes that a node reports, while all changes up to a position are known. */
    void heard(Id node, KeyChanges changes, long position) {
        Set<SlotEpoch> served = changes.served() == null ? null : Set.copyOf(changes.served());
        for (KeyEntry row : changes.rows()) {
            Summary summary = row.summary();
            if (summary != null) {
                int epoch = summary.header().accepted().epoch();
                boolean isAccepted = served == null
                        || served.contains(new SlotEpoch(table.slotOf(row.key()), epoch));
                heard(node, row.key(), new Report(summary, isAccepted), position);
            }
        }
    }

    private void heard(Id node, Key key, Report said, long position) {
        if (isKnown(key, said.ballot())) {
            return;
        }
        Open each = open.computeIfAbsent(key, _ -> new Open(position));
        each.said.merge(node, said, Report::newer);
        each.newsAt = now();
        if (isChosen(key, each, said.ballot())) {
            choose(key, each, said.summary().unlocked());
        }
        check();
    }

    private boolean isKnown(Key key, Ballot accepted) {
        Summary last = latest.get(key);
        return last != null && !last.header().accepted().isBelow(accepted);
    }

    private boolean isChosen(Key key, Open each, Ballot ballot) {
        Optional<Configuration> configuration = table.configuration(table.slotOf(key));
        return configuration.filter(known -> known.epoch() == ballot.epoch() && Votes.cast(known, member -> {
            Report said = each.said.get(member.node());
            return said != null && said.isAccepted() && said.ballot().equals(ballot);
        }).isWon()).isPresent();
    }

    /**
     * Reports a record that is known to be chosen. A locked record is reported as the state under its lock, because it
     * may hide the write that came before it.
     */
    private void choose(Key key, Open each, Summary summary) {
        each.said.values().removeIf(other -> !summary.header().accepted().isBelow(other.ballot()));
        if (each.said.isEmpty()) {
            open.remove(key);
        }
        Summary before = latest.remove(key);
        latest.put(key, summary);
        if (latest.size() > REMEMBERED) {
            latest.pollFirstEntry();
        }
        if (!summary.header().version().isOfPlaceholder()
                && (before == null || !isSameValue(before.header(), summary.header()))) {
            chosen.accept(key, summary);
        }
    }

    private static boolean isSameValue(RecordHeader a, RecordHeader b) {
        return a.version().equals(b.version()) && a.expiresAtMillis() == b.expiresAtMillis();
    }

    private void check() {
        if (!isCheckScheduled && !open.isEmpty()) {
            isCheckScheduled = true;
            registers.gateway().loop().schedule(CHECK_INTERVAL, () -> {
                isCheckScheduled = false;
                Duration now = now();
                List<Key> late = open.entrySet().stream()
                        .filter(each -> each.getValue().isOverdue(now))
                        .limit(MAX_CONCURRENT_ROUNDS - rounds).map(Map.Entry::getKey).toList();
                late.forEach(this::decide);
                check();
            });
        }
    }

    /**
     * Has a quorum accept the newest record of a key again. This decides everything that was accepted before, and the
     * result is reported as a change unless there was nothing to accept.
     */
    private void decide(Key key) {
        Open each = Objects.requireNonNull(open.get(key));
        Map<Id, Report> before = Map.copyOf(each.said);
        each.isInRound = true;
        rounds++;
        registers.repair(key, CALL, outcome -> {
            rounds--;
            each.isInRound = false;
            each.newsAt = now();
            if (outcome instanceof Read) {
                each.said.entrySet().removeAll(before.entrySet());
                if (each.said.isEmpty()) {
                    open.remove(key, each);
                }
            }
        });
    }

    private Duration now() {
        return registers.gateway().loop().uptime();
    }
}
