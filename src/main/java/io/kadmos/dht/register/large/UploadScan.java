package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.UploadIndex;

/**
 * Passes slowly over all uploads of which this node holds the record or a chunk. It finds the garbage of which the
 * collector was not notified, such as that from before a restart (protocol.md L5). Event loop only.
 */
final class UploadScan {

    /** Limits a pass to 500 uploads per second. */
    private static final Duration PACE = Duration.ofMillis(2);
    /** The pause after a complete pass grows by this many times the duration of the pass, up to a limit. */
    private static final int REST = 10;
    private static final int MAX_REST_IN_GRACE_PERIODS = 2;

    private final UploadIndex index;
    private final EventLoop loop;
    private final HybridClock clock;
    private final LargeValueSettings settings;
    private final BiConsumer<UploadId, Consumer<Boolean>> examine;
    private long beganAtHlc;
    private Duration began = Duration.ZERO;
    private boolean isComplete;
    private boolean hasCompletedAPass;

    /** {@code examine} visits one upload, and reports whether that succeeded. */
    UploadScan(UploadIndex index, GatewayContext gateway, LargeValueSettings settings,
            BiConsumer<UploadId, Consumer<Boolean>> examine) {
        this.index = index;
        this.loop = gateway.loop();
        this.clock = gateway.clock();
        this.settings = settings;
        this.examine = examine;
    }

    void start() {
        loop.schedule(settings.turn(), this::pass);
    }

    /** Whether every upload has been visited since the node started. */
    boolean hasCompletedAPass() {
        return hasCompletedAPass;
    }

    private void pass() {
        beganAtHlc = clock.latest();
        began = loop.uptime();
        isComplete = true;
        continueAfter(null);
    }

    private void continueAfter(@Nullable UploadId last) {
        index.next(last, page -> {
            if (page.isEmpty()) {
                endPass();
            } else {
                Parallel.forEach(page.stream().filter(upload -> !beganDuringPass(upload)).toList(), 1, this::visit,
                        () -> loop.execute(() -> continueAfter(page.getLast())));
            }
        });
    }

    /**
     * Whether an upload began after this pass did. A pass that included such uploads would never end while clients
     * upload faster than it visits.
     */
    private boolean beganDuringPass(UploadId upload) {
        return upload.version().hlc() > beganAtHlc && upload.version().hlc() <= clock.latest();
    }

    private void visit(UploadId upload, Runnable done) {
        examine.accept(upload, hasSucceeded -> {
            isComplete &= hasSucceeded;
            loop.schedule(PACE, done);
        });
    }

    private void endPass() {
        hasCompletedAPass |= isComplete;
        long restMillis = Math.min(loop.uptime().minus(began).toMillis() * REST,
                settings.grace().toMillis() * MAX_REST_IN_GRACE_PERIODS);
        loop.schedule(isComplete ? settings.collectionInterval().plusMillis(restMillis) : settings.turn(), this::pass);
    }
}
