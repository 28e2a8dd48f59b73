package io.kadmos.simulation.scenarios;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Builds the transactions of scenarios, and reads their results. */
public final class Steps {

    private Steps() {}

    public static Step put(Key key, String value) {
        return new Step.Put(key, Scenario.body(value), null, false);
    }

    public static Transaction gets(Key... keys) {
        return when(List.of(), Stream.of(keys).map(Step.Get::new).toArray(Step[]::new));
    }

    public static Transaction when(List<Comparison> conditions, Step... then) {
        return new Transaction(conditions, List.of(then), List.of(), null);
    }

    /** Stores a lock with a new lease, whoever has held it, and returns the condition on that lease. */
    public static Comparison acquire(ScriptedScenario script, Key lock, int number) {
        String lease = Values.leaseOf(number);
        Body body = new Body(Marks.parse("text/plain").asLock(lease).stored(), Bytes.EMPTY);
        Mutation put = new Mutation(OpId.once(-number), Conditions.NONE, new Mutation.Effect.Put(body, null));
        if (!(script.reply(script.machine(1).node().orElseThrow().write(lock, put,
                Call.within(Scenario.TIMEOUT))) instanceof Written)) {
            throw new DidNotHappenError("a client acquires " + lock.text());
        }
        return new Comparison(lock, Conditions.NONE, lease);
    }

    /** Whether a transaction has applied its list {@code then}. */
    public static boolean isApplied(TransactionOutcome outcome) {
        return outcome instanceof Committed committed && committed.failed().isEmpty();
    }

    /** The texts that the gets have returned, and "nothing" for an absent key. */
    public static List<String> values(Committed committed) {
        return committed.results().stream().filter(Result.Got.class::isInstance)
                .map(got -> text(((Result.Got) got).value())).toList();
    }

    static String text(Optional<Read.Value> value) {
        return value.map(found -> new String(found.body().value().array(), StandardCharsets.UTF_8)).orElse("nothing");
    }
}
