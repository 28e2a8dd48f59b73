package io.kadmos.dht.channel;

import java.util.function.Consumer;

import io.kadmos.dht.event.NodeEvent;

/** Creates the callbacks of channels that belong to no node. */
public final class ChannelCallbacks {

    private ChannelCallbacks() {}

    /** Callbacks that only report events. */
    public static Channel.Callbacks reportingTo(Consumer<NodeEvent> events) {
        return new Channel.Callbacks(events, _ -> {}, _ -> {});
    }
}
