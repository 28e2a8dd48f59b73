/** Transactions, {@code POST /txn}. Their operations and results have the form of the lines of a batch. */
@NullMarked
package io.kadmos.http.transaction;

import org.jspecify.annotations.NullMarked;
