package io.kadmos.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.service.store.OperationIds;

final class TransactionServiceTest {

    private static final Key KEY = Key.of("key");

    @Test
    void anUnknownOutcomeIsRetryableOnlyWithAnIdempotencyKeyOrWithoutWrites() {
        assertThat(retryable(new Step.Get(KEY), null)).isEqualTo(true);
        assertThat(retryable(new Step.Delete(KEY), null)).isEqualTo(false);
        assertThat(retryable(new Step.Delete(KEY), OperationIds.hash("1", "TRANSACTION", KEY))).isEqualTo(true);
    }

    private static @Nullable Object retryable(Step otherwise, @Nullable OpId retry) {
        Transaction transaction = new Transaction(List.of(), List.of(new Step.Get(KEY)), List.of(otherwise), retry);
        return TransactionService.problem(new TransactionOutcome.Unknown(), transaction).members("/txn")
                .get("retryable");
    }
}
