package io.kadmos.access;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

import io.kadmos.format.Digests;

/**
 * A hash of a valid tokens file that ignores comments, layout, quotes and order. Nodes of different versions compare
 * it, so it must not change. It has only 32 bits, because the management port shows it without authentication.
 */
final class YamlHash {

    private YamlHash() {}

    static int of(Node root) {
        return ByteBuffer.wrap(Digests.of("SHA-256", digest(root))).getInt();
    }

    private static String digest(Node node) {
        Stream<String> parts = switch (node) {
            case ScalarNode scalar -> Stream.of("=" + scalar.getValue());
            case SequenceNode sequence -> sequence.getValue().stream().map(YamlHash::digest);
            case MappingNode mapping -> mapping.getValue().stream()
                    .map(entry -> digest(entry.getKeyNode()) + ":" + digest(entry.getValueNode()));
            default -> Stream.empty();
        };
        return HexFormat.of().formatHex(Digests.of("SHA-256", parts.sorted().collect(Collectors.joining(","))));
    }
}
