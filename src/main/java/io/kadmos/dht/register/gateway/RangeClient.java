package io.kadmos.dht.register.gateway;

import java.util.Optional;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RegisterSettings;

/**
 * Lists keys in their order for clients, whichever slots they lie in (protocol.md R21). Few listings run at once, since
 * each holds the answers of all nodes; some more wait until their deadlines. Event loop only.
 */
public final class RangeClient {

    /** The answers to a listing take some mebibytes of memory at most. */
    private static final int VALUES_OF_A_LISTING = 4;

    private final RangeContext context;
    private final AsyncSemaphore permits;

    /** Lists through the gateway of these registers; {@code comparison} asks a node for newer configurations. */
    public RangeClient(RegisterClient registers, RegisterSettings settings, Consumer<Member> comparison) {
        this.context = new RangeContext(registers.gateway(),
                (key, deadline, done) -> registers.read(key, deadline.call(), done), comparison);
        this.permits = new AsyncSemaphore(settings.largestValuesUnderWay() / VALUES_OF_A_LISTING);
    }

    /**
     * Tells what has become of keys of a range that changed since a clock reading, and maybe of some others: the
     * beginning of the range. Empty if no majority tells that in time.
     */
    public void changes(KeyRange range, long since, Call call, Consumer<Optional<KeyChangesPage>> done) {
        Deadline deadline = Deadline.of(call, context.gateway().loop());
        permits.acquire(deadline, () -> new KeyChangesRun(context, range, since, deadline, page -> {
            permits.release();
            done.accept(page);
        }).start(), () -> done.accept(Optional.empty()));
    }

    /** Lists the beginning of some ranges, at most so many keys and folders. */
    public void list(KeyRanges ranges, int limit, Call call, Consumer<RangeOutcome> done) {
        if (context.gateway().table().roster().duties().isEmpty()) {
            done.accept(new NotApplied(Reason.NO_CONFIGURATION));
            return;
        }
        Deadline deadline = Deadline.of(call, context.gateway().loop());
        permits.acquire(deadline, () -> new RangeRun(context, ranges, limit, deadline, outcome -> {
            permits.release();
            done.accept(outcome);
        }).start(), () -> done.accept(new NotApplied(Reason.OVERLOADED)));
    }
}
