package io.kadmos.dht.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.LookupDriver;
import io.kadmos.dht.kademlia.LookupEnd;
import io.kadmos.dht.kademlia.LookupResult;
import io.kadmos.dht.kademlia.LookupTrace;
import io.kadmos.dht.node.LookupReport.End;
import io.kadmos.dht.node.LookupReport.Named;
import io.kadmos.dht.node.LookupReport.Step;

/** A lookup that records its requests. Event loop only. */
final class TracedLookup {

    private final Id self;
    private final Id target;
    private final Function<Id, String> names;
    private final List<Step> steps = new ArrayList<>();

    TracedLookup(Id self, Id target, Function<Id, String> names) {
        this.self = self;
        this.target = target;
        this.names = names;
    }

    void run(LookupDriver lookups, Consumer<LookupReport> done) {
        lookups.closest(target, this::ended, result -> done.accept(report(result, lookups.k())));
    }

    private void ended(LookupTrace.Asked asked) {
        steps.add(new Step(asked.hop(), named(asked.contact().id()), asked.contact().endpoint(), asked.started(),
                asked.elapsed(), asked.outcome() == LookupTrace.Outcome.ANSWERED,
                asked.returned().stream().map(this::named).toList()));
    }

    /** A lookup never finds the node that runs it, although that node may be among the closest. */
    private LookupReport report(LookupResult result, int k) {
        return new LookupReport(target, named(self), k, result.hops(), result.requests(), end(result.end()), steps,
                Stream.concat(Stream.of(self), result.closest().stream().map(Contact::id))
                        .sorted(target.nearestFirst()).limit(k).map(this::named).toList());
    }

    private Named named(Id node) {
        return new Named(names.apply(node), node);
    }

    private static End end(LookupEnd end) {
        return switch (end) {
            case CONVERGED, FOUND -> End.CONVERGED;
            case EXHAUSTED -> End.EXHAUSTED;
            case TOO_MANY_REQUESTS -> End.TOO_MANY_REQUESTS;
            case OVERLOAD -> End.OVERLOAD;
        };
    }
}
