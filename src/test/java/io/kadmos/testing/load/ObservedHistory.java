package io.kadmos.testing.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.LinearizabilityChecker;
import io.kadmos.simulation.checkers.LinearizabilityChecker.Verdict;

/** Records all client attempts by key, as input for the simulation's linearizability checker. Thread-safe. */
public final class ObservedHistory {

    private final Map<String, List<Attempt>> byKey = new TreeMap<>();
    private int begun;

    /** The number of the next attempt, which is also the value that it stores if it is a put. */
    synchronized int nextNumber() {
        return begun++;
    }

    synchronized void add(String key, Attempt attempt) {
        byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(attempt);
    }

    /** The number of completed attempts. */
    public synchronized int size() {
        return byKey.values().stream().mapToInt(List::size).sum();
    }

    /** The number of completed attempts on a key. */
    public synchronized int size(String key) {
        return byKey.getOrDefault(key, List.of()).size();
    }

    synchronized List<String> keys() {
        return List.copyOf(byKey.keySet());
    }

    /** Describes every key whose history is not linearizable, with the reason and the attempts. */
    public synchronized List<String> violations() {
        LinearizabilityChecker checker = new LinearizabilityChecker();
        List<String> violations = new ArrayList<>();
        byKey.forEach((key, attempts) -> {
            Verdict verdict = checker.check(attempts);
            if (!(verdict instanceof Verdict.Linearizable)) {
                violations.add(key + ": " + verdict + "\n  " + String.join("\n  ",
                        attempts.stream().map(Attempt::toString).toList()));
            }
        });
        return violations;
    }
}
