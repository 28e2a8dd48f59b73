package io.kadmos.access;

import java.util.List;

import io.kadmos.access.issuer.Issuer;
import io.kadmos.dht.text.Counts;

/**
 * The content of the tokens file. Immutable: a reload replaces all of it at once.
 * Callable from any thread.
 */
public final class AccessTokens {

    /** The maximum number of tokens in the file. */
    static final int MAX_TOKENS = 256;

    private final List<TokenEntry> tokens;
    private final List<Issuer> issuers;
    private final List<Identity> identities;
    private final AccessToken anonymous;
    private final List<String> warnings;
    private final int hash;

    AccessTokens(List<TokenEntry> tokens, List<Issuer> issuers, List<Identity> identities, List<AccessRule> anonymous,
            List<String> warnings, int hash) {
        this.hash = hash;
        this.warnings = List.copyOf(warnings);
        this.tokens = List.copyOf(tokens);
        this.issuers = List.copyOf(issuers);
        this.identities = List.copyOf(identities);
        this.anonymous = AccessToken.withoutIdentity(AccessToken.Type.ANONYMOUS, anonymous);
    }

    List<Issuer> issuers() {
        return issuers;
    }

    List<Identity> identities() {
        return identities;
    }

    AccessToken anonymous() {
        return anonymous;
    }

    List<TokenEntry> tokens() {
        return tokens;
    }

    /**
     * Reads the text of a tokens file.
     *
     * @throws IllegalArgumentException with one line that says what is wrong
     */
    public static AccessTokens parse(String yaml) {
        return TokensFormat.parse(yaml);
    }

    /** What is valid but probably a mistake, each with its line. */
    public List<String> warnings() {
        return warnings;
    }

    /** Equal for files that differ only in their comments, layout and order. */
    public int hash() {
        return hash;
    }

    /** The number of tokens. */
    public int count() {
        return tokens.size();
    }

    /** For the log: the number of tokens. */
    @Override
    public String toString() {
        return Counts.of(tokens.size(), "token")
                + (identities.isEmpty() ? "" : ", identities: " + identities.size());
    }
}
