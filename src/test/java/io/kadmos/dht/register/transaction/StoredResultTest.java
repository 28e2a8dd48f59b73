package io.kadmos.dht.register.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;

/** A retry may reach a node of another version than its first attempt. */
final class StoredResultTest {

    private static final Key KEY = Key.of("k");
    private static final Transaction FIRST = new Transaction(
            List.of(new Transaction.Comparison(KEY, new Conditions(null, new Conditions.Tags.Any()))),
            List.of(new Step.Get(KEY), new Step.Put(KEY, new Body("text/plain", Bytes.wrap(new byte[]{'v'})),
                    Duration.ofHours(1), false)),
            List.of(new Step.Delete(KEY)), null);
    private static final List<Result> RESULTS = List.of(new Result.Got(KEY, Optional.empty()));

    @Test
    void theFingerprintNeverChanges() {
        assertThat(Fingerprint.of(FIRST)).isEqualTo(-3351148660496387311L);
    }

    @Test
    void aResultWithoutAFingerprintIsReturnedToEveryRequest() {
        Transaction other = new Transaction(List.of(), FIRST.otherwise(), List.of(), null);
        Body stored = TransactionCodec.ofResult(FIRST, new Committed(List.of(), RESULTS, false));
        Body released = new Body("",
                Bytes.wrap(Arrays.copyOf(stored.value().array(), stored.value().length() - Long.BYTES)));

        assertThat(TransactionCodec.readResult(other, stored)).isEqualTo(new TransactionOutcome.RetryIdReused());
        assertThat(List.of(TransactionCodec.readResult(FIRST, stored), TransactionCodec.readResult(other, released)))
                .containsOnly(new Committed(List.of(), RESULTS, true));
    }
}
