package io.kadmos.dht.runtime;

import java.util.List;
import java.util.function.Consumer;

import io.kadmos.dht.id.Endpoint;

/** The addresses at which a joining node looks for other nodes of the cluster. */
@FunctionalInterface
public interface Seeds {

    /** Resolves every configured name to all its current addresses. The callback runs on the event loop. */
    void resolve(Consumer<List<Endpoint>> found);

    /** The configured seed that had this address at the latest attempt. */
    default String nameOf(Endpoint address) {
        return address.toString();
    }

    /** The configured names that had no address at the latest attempt. */
    default List<String> unresolved() {
        return List.of();
    }
}
