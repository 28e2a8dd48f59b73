package io.kadmos.dht.register.watch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;

/** A fake member whose rows and change log the test controls. It responds at once, and lists one key per page. */
final class PlayedMember {

    final Member member;
    /** The request types that this member rejects as busy. */
    final Set<Class<? extends Request>> refused = new HashSet<>();
    /** The slots that this member reports as served, or null for the slots that the gateway expects. */
    @Nullable List<SlotEpoch> served;
    /** Whether this member reports a closed timestamp. */
    boolean states = true;
    private final Map<Key, StoredRecord> rows = new TreeMap<>();
    private final List<KeyEntry> log = new ArrayList<>();
    private int starts = 1;

    PlayedMember(int number) {
        member = new Member(new Id(number, 0, 0), new DiskId(number, 0));
    }

    void accept(String key, StoredRecord record) {
        hold(key, record);
        report(key, record);
    }

    /** Stores a record without adding it to the change log. */
    void hold(String key, StoredRecord record) {
        rows.put(Key.of(key), record);
    }

    /** Adds a record to the change log, whether or not it is stored. */
    void report(String key, StoredRecord record) {
        log.add(new KeyEntry(Key.of(key), Summary.of(record)));
    }

    void restart() {
        log.clear();
        starts++;
    }

    Response reply(Request request, long now) {
        if (refused.contains(request.getClass())) {
            return new Response.Busy();
        }
        return switch (request) {
            case WatchKeys watch -> new Response.KeysChanged(changes(watch, states ? now : 0));
            case ListKeys list -> page(list);
            case Query query -> current(query.key());
            case Prepare prepare -> {
                Response.Current held = current(prepare.key());
                yield new Response.Promised(held.header(), held.body(), false);
            }
            case Accept accept -> {
                accept(accept.key().text(), accept.record());
                yield new Response.Accepted();
            }
            default -> new Response.Unsupported();
        };
    }

    private Response.Current current(Key key) {
        StoredRecord row = rows.get(key);
        return row == null ? new Response.Current(null, null) : new Response.Current(row.header(), row.body());
    }

    private KeyChanges changes(WatchKeys asked, long until) {
        boolean continues = asked.behind().log() == starts;
        List<KeyEntry> news = log.stream().skip(continues ? asked.behind().number() : log.size())
                .filter(row -> asked.watched().cover(row.key())).toList();
        return new KeyChanges(new ChangePoint(starts, log.size()), continues, until, served, news);
    }

    private Response page(ListKeys asked) {
        List<KeyEntry> found = rows.entrySet().stream()
                .filter(row -> row.getValue().accepted().hlc() >= asked.since() && isIn(asked.range(), row.getKey()))
                .map(row -> new KeyEntry(row.getKey(), Summary.of(row.getValue()))).toList();
        return found.size() > 1
                ? new Response.KeysListed(served, found.subList(0, 1), KeyRange.justAfter(found.getFirst().key()))
                : new Response.KeysListed(served, found, null);
    }

    private static boolean isIn(KeyRange range, Key key) {
        Bytes point = Bytes.wrap(key.utf8());
        return KeyRange.compare(range.from(), point) <= 0 && KeyRange.compare(point, range.end()) < 0;
    }
}
