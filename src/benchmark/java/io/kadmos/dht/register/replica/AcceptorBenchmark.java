package io.kadmos.dht.register.replica;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.write.Samples;
import io.kadmos.dht.storage.Row;
import io.kadmos.dht.storage.SampleRows;

/** Measures a replica's acceptor logic for one write. */
@State(Scope.Thread)
public class AcceptorBenchmark {

    private static final StoredRecord HELD = Samples.record(1, "held");
    private static final StoredRecord NEXT = Samples.record(2, "next");

    private final Row row = SampleRows.holding(new Slot(0), Key.of("key"), HELD);

    @Benchmark
    public Object prepare() {
        return Acceptor.prepare(row, NEXT.accepted());
    }

    @Benchmark
    public Object accept() {
        return Acceptor.accept(row, NEXT);
    }
}
