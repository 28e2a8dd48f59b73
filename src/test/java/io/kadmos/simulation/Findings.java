package io.kadmos.simulation;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/** The violations found in a run. The first finding ends the run, because later ones are its consequences. */
final class Findings {

    private static final int ENOUGH = 50;

    private final Scheduler scheduler;
    private final List<String> found = new ArrayList<>();
    private final List<String> bugs = new ArrayList<>();
    private @Nullable Key key;

    Findings(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    void add(String what) {
        if (found.size() < ENOUGH) {
            found.add(Timeline.time(scheduler.nowNanos()) + " " + what);
        }
    }

    /** Records that a node threw an exception. This is kept regardless of the number of other findings. */
    void bug(String what) {
        if (bugs.size() < ENOUGH) {
            bugs.add(what);
        }
        add(what);
    }

    /** The exceptions that nodes threw. */
    List<String> bugs() {
        return List.copyOf(bugs);
    }

    /** Records a violation for a key, whose timeline has the details. */
    void add(Key concerned, String what) {
        if (key == null) {
            key = concerned;
        }
        add(concerned.text() + ": " + what);
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    List<String> all() {
        return List.copyOf(found);
    }

    /** The first key with a violation. */
    @Nullable Key key() {
        return key;
    }
}
