package io.kadmos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/** The violations found in a run. The first finding ends the run, because later ones are its consequences. */
public final class Findings {

    private static final int ENOUGH = 50;

    private final Scheduler scheduler;
    private final List<String> found = new ArrayList<>();
    private final List<String> bugs = new ArrayList<>();
    private @Nullable Key key;

    Findings(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public void add(String what) {
        if (found.size() < ENOUGH) {
            found.add(Timeline.time(scheduler.nowNanos()) + " " + what);
        }
    }

    /** Records that a node threw an exception. This is kept regardless of the number of other findings. */
    public void bug(String what) {
        if (bugs.size() < ENOUGH) {
            bugs.add(what);
        }
        add(what);
    }

    /** The exceptions that nodes threw. */
    public List<String> bugs() {
        return List.copyOf(bugs);
    }

    /** Records a violation for a key, whose timeline has the details. */
    public void add(Key concerned, String what) {
        if (key == null) {
            key = concerned;
        }
        add(concerned.text() + ": " + what);
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }

    public List<String> all() {
        return List.copyOf(found);
    }

    /** The first key with a violation. */
    public @Nullable Key key() {
        return key;
    }
}
