package io.kadmos.dht.kademlia;

import java.util.Optional;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Slot;

/**
 * A lookup for a slot's configuration, directed at the slot's point. The configuration with the highest epoch wins
 * (protocol.md W13, C8).
 *
 * @param target the slot's point
 */
public record ConfigurationQuery(Slot slot, Id target) implements LookupQuery<ConfigurationTransition> {

    @Override
    public Request request() {
        return new Request.FindSlot(slot);
    }

    @Override
    public Optional<Reply<ConfigurationTransition>> read(Response response) {
        return response instanceof Response.SlotFound(var transition, var closest)
                ? Optional.of(new Reply<>(closest, transition))
                : Optional.empty();
    }

    @Override
    public ConfigurationTransition better(ConfigurationTransition one, ConfigurationTransition other) {
        return other.isNewerThan(one) ? other : one;
    }
}
