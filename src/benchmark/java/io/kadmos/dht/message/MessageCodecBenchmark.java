package io.kadmos.dht.message;

import java.nio.ByteBuffer;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/** Measures encoding and decoding one message of every type. */
@State(Scope.Thread)
public class MessageCodecBenchmark {

    private final MessageCodec codec = new MessageCodec();
    private final List<Envelope> envelopes = Examples.all().stream().map(each -> new Envelope(1, 0, 1, each)).toList();
    private final List<byte[]> written = envelopes.stream().map(codec::encode).toList();

    @Benchmark
    public void encode(Blackhole hole) {
        for (Envelope each : envelopes) {
            hole.consume(codec.encode(each));
        }
    }

    @Benchmark
    public void decode(Blackhole hole) {
        for (byte[] each : written) {
            hole.consume(MessageCodec.decode(ByteBuffer.wrap(each)));
        }
    }
}
