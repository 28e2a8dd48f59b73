package io.kadmos.dht.slot.transfer;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.RowsRequest;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;

/**
 * The parameters of a {@link SlotTransfer}.
 *
 * @param sources the members from which it fetches rows
 * @param previous the configuration whose members determine which rows survive
 * @param needed how many of those members must list their rows, unless an active member of the next epoch does
 * @param request creates the request for a member's rows after a key
 * @param isWanted whether the transfer may still change rows; false once the slot's state has changed
 */
record TransferPlan(List<Member> sources, Configuration previous, int needed,
        Function<@Nullable Key, RowsRequest> request, BooleanSupplier isWanted) {}
