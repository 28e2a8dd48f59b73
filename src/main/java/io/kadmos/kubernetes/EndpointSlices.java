package io.kadmos.kubernetes;

import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the zone of a Kubernetes node from a list of EndpointSlices. Kubernetes copies the node's zone label into every
 * endpoint on that node. A Role in the pod's namespace can allow this list, whereas reading the Node itself would need
 * a ClusterRole.
 */
final class EndpointSlices {

    private static final JsonMapper JSON = new JsonMapper();

    private EndpointSlices() {}

    /** The result for a node; empty if no endpoint is on that node yet. */
    static Optional<ZoneLookup> zoneOf(String node, String json) {
        JsonNode list;
        try {
            list = JSON.readTree(json);
        } catch (JacksonException e) {
            return Optional.of(new ZoneLookup.Failed("the API server sent an invalid response: not JSON"));
        }
        if (!list.path("kind").asString("").equals("EndpointSliceList")) {
            return Optional.of(new ZoneLookup.Failed("the API server sent an invalid response: no EndpointSlices"));
        }
        List<JsonNode> onNode = list.path("items").valueStream().flatMap(slice -> slice.path("endpoints").valueStream())
                .filter(endpoint -> endpoint.path("nodeName").asString("").equals(node)).toList();
        Optional<String> zone = onNode.stream().map(endpoint -> endpoint.path("zone").asString(""))
                .filter(ZoneLookup::isZone).findFirst();
        return onNode.isEmpty() ? Optional.empty() : Optional.of(new ZoneLookup.Found(zone));
    }
}
