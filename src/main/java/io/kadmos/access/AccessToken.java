package io.kadmos.access;

import com.nimbusds.jwt.JWT;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.issuer.Issuer;
import io.kadmos.dht.id.Key;

/**
 * Whom a token stands for, and what it allows. Never holds the token's text.
 *
 * @param identities the name of a static token, or the names of the identities that a JWT matches
 * @param issuer the issuer's name in the tokens file; null, like the subject, unless the token is a JWT
 */
public record AccessToken(Type type, List<String> identities, @Nullable String issuer, @Nullable String subject,
        List<AccessRule> rules, @Nullable Instant expires) {

    /** How a client was authenticated. {@code NONE} means that authentication is off. */
    public enum Type {
        NONE, ANONYMOUS, STATIC, JWT, SESSION
    }

    public AccessToken {
        identities = List.copyOf(identities);
        rules = List.copyOf(rules);
    }

    static AccessToken withoutIdentity(Type type, List<AccessRule> rules) {
        return new AccessToken(type, List.of(), null, null, rules, null);
    }

    /** The rules keep the order of the file, because a stream compares them. */
    static AccessToken of(Type type, List<Identity> identities, Issuer issuer, String subject, Instant expires) {
        return new AccessToken(type, identities.stream().map(Identity::name).toList(), issuer.name(), subject,
                identities.stream().flatMap(each -> each.rules().stream()).distinct().toList(), expires);
    }

    boolean allows(Permission right, Key key) {
        for (AccessRule rule : rules) {
            if (rule.allows(right, key)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a rule with this permission has a prefix that starts with the folder's name. */
    boolean allowsInside(Permission right, String folder) {
        return rules.stream().anyMatch(rule -> rule.allowed().contains(right) && rule.prefix().startsWith(folder));
    }

    /** The prefixes of all keys that may be read. */
    List<String> readable() {
        return rules.stream().filter(rule -> rule.allowed().contains(Permission.READ)).map(AccessRule::prefix).toList();
    }

    /** Whether the token has a permission that applies to the whole cluster. */
    boolean has(Permission right) {
        return rules.stream().anyMatch(rule -> rule.allowed().contains(right));
    }

    /** The JSON members that say who the client is. */
    public SequencedMap<String, Object> describe() {
        SequencedMap<String, Object> members = new LinkedHashMap<>();
        members.put("authentication", type.name().toLowerCase(Locale.ROOT));
        members.put("identities", identities);
        Optional.ofNullable(issuer).ifPresent(name -> members.put("issuer", name));
        Optional.ofNullable(subject).ifPresent(name -> members.put("subject", name));
        return members;
    }
}
