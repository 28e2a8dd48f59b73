package io.kadmos.dht.storage;

import java.util.function.BooleanSupplier;

import io.kadmos.dht.record.Feature;

/**
 * Keeps rows that an older version would misread out of a directory that the older version can still open.
 *
 * @param inlineBytes the largest value that always stays in its row
 * @param allowsSeparateValues whether larger values go to the {@link BodyTable}. Once true, it must stay true, also
 *     after a restart (protocol.md U3)
 * @param beforeTransactionRow submits the new disk format ahead of each row of a transaction (protocol.md X8)
 */
public record FormatGuard(int inlineBytes, BooleanSupplier allowsSeparateValues, Runnable beforeTransactionRow) {

    /** The guard of the disk that holds this metadata. */
    public static FormatGuard of(NodeMetadata metadata, int inlineBytes) {
        return new FormatGuard(inlineBytes, () -> metadata.permanentFeatures().contains(Feature.LARGE_VALUES),
                () -> metadata.requirePermanent(Feature.TRANSACTIONS));
    }
}
