/**
 * How rows reach the new members of a slot (protocol.md §6). {@code PreCopies} pre-copies them before the
 * reconfiguration. After it, {@code StateTransfers} runs a {@code SlotTransfer} per slot, which merges the sources'
 * rows with {@code StateTransferMerge}. {@code TransferServer} is the source's side. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot.transfer;

import org.jspecify.annotations.NullMarked;
