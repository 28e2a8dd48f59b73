/**
 * How rows reach the new members of a slot (protocol.md §6). {@code WarmUps} pre-copies them before the
 * reconfiguration. After it, {@code Takeovers} runs a {@code SlotTransfer} per slot, which merges the sources' rows
 * with {@code TakeoverMerge}. {@code TransferServer} is the source's side. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot.transfer;

import org.jspecify.annotations.NullMarked;
