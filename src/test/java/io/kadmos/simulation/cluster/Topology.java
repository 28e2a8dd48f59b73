package io.kadmos.simulation.cluster;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

import io.kadmos.dht.record.NodeProfile;

/**
 * The placement rule and the zones of a run.
 *
 * @param zones the number of zones, which the machines get in turn; 0 for machines without a zone
 */
public record Topology(Rule rule, int zones) {

    /** Placement by distance alone, on which the scripted scenarios rely. */
    public static final Topology NEAREST = new Topology(Rule.NEAREST, 0);
    public static final Topology UNSET = new Topology(Rule.AUTO, 0);
    public static final Topology THREE_ZONES = new Topology(Rule.BALANCED, 3);

    /** What the machines' settings say. */
    public enum Rule {
        NEAREST, BALANCED,
        /** No setting: the bootstrap record decides. */
        AUTO,
        /** Balanced, except on the first machine. The rule changes when that machine leaves or returns. */
        FIRST_DECLINES,
        /** Balanced, and the first machine has no zone. */
        FIRST_UNLABELLED
    }

    /** The topology of a seed: balanced in most runs, and most often with three zones. */
    public static Topology of(long seed) {
        RandomGenerator random = new SplittableRandom(seed ^ 0x7a6f6e6573L);
        List<Rule> rules = List.of(Rule.NEAREST, Rule.NEAREST, Rule.NEAREST, Rule.BALANCED, Rule.BALANCED,
                Rule.BALANCED, Rule.BALANCED, Rule.BALANCED, Rule.FIRST_DECLINES, Rule.FIRST_UNLABELLED);
        List<Integer> zones = List.of(0, 2, 3, 3, 3, 4);
        return new Topology(rules.get(random.nextInt(rules.size())), zones.get(random.nextInt(zones.size())));
    }

    /** Adds a machine's zone and placement setting to its profile. */
    NodeProfile applyTo(NodeProfile profile, int machine) {
        if (rule == Rule.AUTO) {
            return profile;
        }
        boolean declines = rule == Rule.NEAREST || (rule == Rule.FIRST_DECLINES && machine == 0);
        boolean isLabelled = zones > 0 && (rule != Rule.FIRST_UNLABELLED || machine > 0);
        return profile.placing(declines ? NodeProfile.Rule.NEAREST : NodeProfile.Rule.BALANCED)
                .inZone(isLabelled ? "zone-" + machine % zones : null);
    }
}
