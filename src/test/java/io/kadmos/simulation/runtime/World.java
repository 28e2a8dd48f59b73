package io.kadmos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.kadmos.simulation.cluster.MemberChange;

/**
 * The state shared by all parts of one run: the time, the network, the findings, and one random generator from which
 * each part gets an independent generator.
 */
public final class World {

    private final SplittableRandom seed;
    private final Scheduler scheduler;
    private final SimulatedNetwork network;
    private final Findings findings;
    private final Timeline timeline;
    private final List<MemberChange> changes = new ArrayList<>();

    public World(long seed) {
        this.seed = new SplittableRandom(seed);
        this.scheduler = new Scheduler(fork());
        this.network = new SimulatedNetwork(scheduler, fork());
        this.findings = new Findings(scheduler);
        this.timeline = new Timeline(scheduler);
    }

    /** A generator that is independent of every other one. */
    public SplittableRandom fork() {
        return seed.split();
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public SimulatedNetwork network() {
        return network;
    }

    public Findings findings() {
        return findings;
    }

    public Timeline timeline() {
        return timeline;
    }

    /** The ended reconfigurations that nodes have reported, in order. */
    public List<MemberChange> changes() {
        return changes;
    }

    /** Records an unexpected exception as a finding, with the location where it was thrown. */
    public void bug(String where, Throwable thrown) {
        StringBuilder text = new StringBuilder(where).append(" threw ").append(thrown);
        for (StackTraceElement frame : thrown.getStackTrace()) {
            if (frame.getClassName().startsWith("io.kadmos")) {
                text.append("\n      at ").append(frame);
            }
        }
        findings.bug(text.toString());
    }
}
