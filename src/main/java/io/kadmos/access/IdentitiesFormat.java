package io.kadmos.access;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;

import io.kadmos.access.issuer.Issuer;
import io.kadmos.format.Durations;

/** Parses the sections {@code issuers} and {@code identities} of the tokens file. */
record IdentitiesFormat(YamlEntries yaml, Function<Node, List<AccessRule>> rules) {

    private static final int MAX_ISSUERS = 16;
    private static final int MAX_IDENTITIES = 1_024;
    private static final int MAX_CLAIMS = 16;
    private static final Duration MAX_SESSION = Duration.ofHours(12);
    /** These do not tell one customer of a public issuer from another. */
    private static final Set<String> COMMON_CLAIMS = Set.of("iss", "aud");

    List<Issuer> issuers(Node root) {
        return yaml.section(root, "issuers", "issuer", MAX_ISSUERS, this::issuer);
    }

    List<Identity> identities(Node root, List<Issuer> issuers) {
        return yaml.section(root, "identities", "identity", MAX_IDENTITIES, node -> identity(node, issuers));
    }

    private Issuer issuer(Node node) {
        yaml.requireOnly(node, "an issuer", List.of("name", "kubernetes", "url", "audience", "ca-file", "jwks-file"));
        String name = yaml.name(node);
        String audience = yaml.literal(yaml.member(node, "audience"), "audience");
        String kubernetes = optional(node, "kubernetes").orElse("false");
        if (kubernetes.equalsIgnoreCase("true")) {
            yaml.requireOnly(node, "the Kubernetes issuer", List.of("name", "kubernetes", "audience"));
            yaml.requireUnique(node, "kubernetes", "true");
            return new Issuer(name, null, audience, null, null);
        }
        if (!kubernetes.equalsIgnoreCase("false")) {
            throw yaml.invalid(yaml.member(node, "kubernetes"), "kubernetes must be true or false");
        }
        String url = optional(node, "url")
                .orElseThrow(() -> yaml.invalid(node, "an issuer must have a url, or \"kubernetes: true\""));
        yaml.requireUnique(node, "url", url);
        Issuer issuer = new Issuer(name, url, audience, file(node, "ca-file"), file(node, "jwks-file"));
        if (issuer.jwksFile() == null && !isHttps(url)) {
            throw yaml.invalid(yaml.member(node, "url"), "url must have the form https://host/path, without a query");
        }
        if (issuer.jwksFile() != null && issuer.caFile() != null) {
            throw yaml.invalid(yaml.member(node, "ca-file"), "ca-file has no effect beside jwks-file; remove one");
        }
        return issuer;
    }

    private static boolean isHttps(String url) {
        try {
            return url.matches("https://[^?#@]+") && new URI(url).getHost() != null;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private @Nullable Path file(Node node, String name) {
        try {
            return optional(node, name).map(Path::of).orElse(null);
        } catch (InvalidPathException _) {
            throw yaml.invalid(yaml.member(node, name), name + " must be the path of a file");
        }
    }

    private Identity identity(Node node, List<Issuer> issuers) {
        yaml.requireOnly(node, "an identity", List.of("name", "issuer", "claims", "session", "rules"));
        String name = yaml.name(node);
        String wanted = yaml.text(node, "issuer");
        Issuer issuer = issuers.stream().filter(each -> each.name().equals(wanted)).findFirst()
                .orElseThrow(() -> yaml.invalid(yaml.member(node, "issuer"),
                        "issuer must be one of the names under issuers: "
                                + issuers.stream().map(Issuer::name).toList()
                                + "; to remove an issuer, also remove its identities"));
        return new Identity(name, issuer, claims(yaml.member(node, "claims")),
                YamlEntries.find(node, "session").map(this::session).orElse(null), rules.apply(node));
    }

    private SortedMap<String, String> claims(Node node) {
        if (!(node instanceof MappingNode mapping) || mapping.getValue().size() > MAX_CLAIMS) {
            throw yaml.invalid(node, "claims must be a mapping of at most " + MAX_CLAIMS + " names and values");
        }
        SortedMap<String, String> claims = new TreeMap<>();
        for (NodeTuple each : mapping.getValue()) {
            String value = yaml.literal(each.getValueNode(), "a claim");
            if (!value.matches("[^*]+\\*?")) {
                throw yaml.invalid(each.getValueNode(), "a claim may have * only at its end, after some text");
            }
            claims.put(yaml.literal(each.getKeyNode(), "a claim's name"), value);
        }
        if (COMMON_CLAIMS.containsAll(claims.keySet())) {
            throw yaml.invalid(node, "claims must have one besides iss and aud, such as sub, because an issuer signs"
                    + " tokens with any audience for all its users");
        }
        return claims;
    }

    private Duration session(Node node) {
        return Durations.parse(yaml.literal(node, "session"))
                .filter(each -> each.toSeconds() >= 1 && each.compareTo(MAX_SESSION) <= 0)
                .orElseThrow(() -> yaml.invalid(node, "session must be a duration between 1s and 12h, such as 90m"));
    }

    private Optional<String> optional(Node node, String name) {
        return YamlEntries.find(node, name).map(value -> yaml.literal(value, name));
    }
}
