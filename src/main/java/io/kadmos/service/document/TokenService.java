package io.kadmos.service.document;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

import io.kadmos.access.AccessToken;
import io.kadmos.access.Authenticator;
import io.kadmos.access.Principal;
import io.kadmos.access.TokenEntry;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.format.Json;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.ClusterClock;
import io.kadmos.service.api.Requester;

/** Lists, stores and revokes static tokens. Each method throws a {@link Problem} if it fails. Thread-safe; blocks. */
@Component
public final class TokenService {

    private static final int MAX_TOKENS = 1_000;
    private static final Pattern HASH = Pattern.compile("\\p{XDigit}{64}");

    private final AccessEditor editor;
    private final Optional<Authenticator> authenticator;
    private final AccessInForce inForce;
    private final InstantSource clock;

    TokenService(AccessEditor editor, Optional<Authenticator> authenticator, AccessInForce inForce, Node node) {
        this.editor = editor;
        this.authenticator = authenticator;
        this.inForce = inForce;
        this.clock = new ClusterClock(node);
    }

    /** Who makes a change, and the hash of the token in its request. */
    public record Author(Requester requester, String sha256) {}

    /** A stored entry with its warnings, and whether its hash is new. */
    public record Stored(Json entry, boolean isNew) {}

    /** Without authentication, anyone could plant a token for the day on which it is turned on. */
    public void requireAuthentication() {
        if (authenticator.isEmpty()) {
            throw new Problem(Kind.FORBIDDEN,
                    "this node manages no tokens, because kadmos.http.auth.mode is not token");
        }
    }

    /**
     * The stored tokens, those of this node's file, and the revocations. It includes unfinished changes, so that a
     * client finds every token that {@link #revoke} would find by its name.
     */
    public Json list() {
        AccessDocument document = editor.readReachable();
        AccessContent content = AccessContent.of(document);
        List<Json> tokens = Stream
                .concat(content.tokens().stream().map(each -> each.describe().put("source", "cluster")),
                        onlyInFile(document, content).map(each -> each.toJson().put("source", "file")))
                .sorted(Comparator.comparing(each -> each.text("name"))).toList();
        return new Json().put("tokens", tokens).put("revoked", describe(document, document.revoked().keySet()));
    }

    /**
     * Stores an entry, or replaces the one with its name and hash. Expired tokens are dropped in passing.
     *
     * @param requestId identifies a request with an idempotency key, and its repetitions
     */
    public Stored put(Author author, String name, String json, Optional<String> requestId) {
        TokenEntry.Parsed parsed = AccessEditor.parse(() -> TokenEntry.parse(name, json));
        TokenEntry entry = parsed.entry();
        Instant now = clock.instant();
        if (!entry.isValidAt(now)) {
            throw new Problem(Kind.BAD_REQUEST, "expires must be in the future");
        }
        AccessContent before = editor.edit(author.requester, requestId, "store token " + name, document -> {
            AccessContent content = AccessContent.of(document);
            requireUnused(entry, document, content, now);
            List<AccessContent.Token> tokens = content.tokens().stream()
                    .filter(each -> each.entry().isValidAt(now) && !each.entry().name().equals(name))
                    .collect(Collectors.toCollection(ArrayList::new));
            if (tokens.size() >= MAX_TOKENS) {
                throw conflict("the cluster must store at most " + MAX_TOKENS + " tokens; revoke one first");
            }
            tokens.add(writtenBy(author, entry, content, now));
            return new AccessContent(tokens, content.policies());
        });
        List<String> warnings = Stream.concat(parsed.warnings().stream(), inForce.sizeWarnings().stream()).toList();
        return new Stored(entry.toJson().put("warnings", warnings), before.find(entry.sha256()).isEmpty());
    }

    private void requireUnused(TokenEntry entry, AccessDocument document, AccessContent content, Instant now) {
        if (document.revoked().containsKey(entry.sha256())) {
            throw conflict("this token is revoked permanently; generate a new one");
        }
        if (onlyInFile(document, content).anyMatch(each -> each.sha256().equals(entry.sha256()))) {
            throw conflict("this token is in the node's tokens file; edit it there, or generate a new one");
        }
        for (TokenEntry other : unrevoked(document, content)) {
            boolean isSameName = other.name().equals(entry.name());
            if (other.isValidAt(now) && isSameName != other.sha256().equals(entry.sha256())) {
                throw conflict(isSameName
                        ? "another token is named " + other.name() + "; choose another name, or revoke that token"
                        : "this token is already stored with the name " + other.name());
            }
        }
    }

    /** The limit is inherited, or a CI job could create a permanent token with the help of a short-lived one. */
    private static AccessContent.Token writtenBy(Author author, TokenEntry entry, AccessContent content, Instant now) {
        AccessToken own = author.requester.principal().token();
        boolean isDelegated = own.type() != AccessToken.Type.STATIC
                || content.find(author.sha256).filter(AccessContent.Token::isDelegated).isPresent();
        if (isDelegated && entry.isValidAt(Objects.requireNonNull(own.expires()))) {
            throw Principal.forbidden("a token must not outlive the JWT or session from which it stems; expires must"
                    + " be at most " + own.expires());
        }
        return new AccessContent.Token(entry, AccessEditor.nameOf(author.requester),
                now.truncatedTo(ChronoUnit.SECONDS).toString(), isDelegated);
    }

    /** Revokes the tokens with a name or a hash permanently, and returns their revocations. */
    public Json revoke(Author author, String target, boolean allowsSelf) {
        AccessDocument document = editor.readReachable();
        SortedMap<String, String> names = new TreeMap<>();
        document.revoked().forEach((hash, revocation) -> names.put(hash, revocation.name()));
        authenticator.orElseThrow().fileTokens().forEach(each -> names.put(each.sha256(), each.name()));
        AccessContent.of(document).entries().forEach(each -> names.put(each.sha256(), each.name()));
        List<String> hashes = hashesOf(target, names);
        if (hashes.contains(author.sha256) && !allowsSelf) {
            throw conflict("a token cannot revoke itself; add another admin token, and use that one");
        }
        editor.revoke(author.requester, Set.copyOf(hashes), names.getOrDefault(hashes.getFirst(), ""));
        return new Json().put("revoked", describe(editor.document(), hashes));
    }

    /** A generated token looks like a hash. Taken for one, it would stay valid, and be listed in clear text. */
    private static List<String> hashesOf(String target, SortedMap<String, String> namesByHash) {
        String ofText = TokenEntry.hashOf(target);
        List<String> hashes = namesByHash.keySet().stream()
                .filter(hash -> target.equals(namesByHash.get(hash)) || hash.equals(ofText)).toList();
        if (hashes.isEmpty() && !HASH.matcher(target).matches()) {
            throw new Problem(Kind.ACCESS_NOT_FOUND, "neither the cluster nor this node's file has a token with this"
                    + " name; see kadmos token list. An identity must be removed from the tokens file of every node");
        }
        return hashes.isEmpty() ? List.of(target.toLowerCase(Locale.ROOT)) : hashes;
    }

    private List<TokenEntry> unrevoked(AccessDocument document, AccessContent content) {
        return Stream.concat(content.entries().stream(), onlyInFile(document, content)).toList();
    }

    private Stream<TokenEntry> onlyInFile(AccessDocument document, AccessContent content) {
        return authenticator.orElseThrow().fileTokens().stream()
                .filter(each -> !document.revoked().containsKey(each.sha256()))
                .filter(each -> content.find(each.sha256()).isEmpty());
    }

    private static List<Json> describe(AccessDocument document, Collection<String> hashes) {
        return hashes.stream().map(hash -> {
            AccessDocument.Revocation revocation = Objects.requireNonNull(document.revoked().get(hash));
            return new Json().put("name", revocation.name().isEmpty() ? null : revocation.name()).put("sha256", hash)
                    .put("revokedAt", HybridClock.time(revocation.hlc()).toString());
        }).toList();
    }

    private static Problem conflict(String detail) {
        return new Problem(Kind.ACCESS_CONFLICT, detail);
    }
}
