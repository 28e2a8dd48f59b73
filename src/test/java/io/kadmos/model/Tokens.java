package io.kadmos.model;

import java.util.List;
import java.util.stream.Collectors;

import io.kadmos.http.TokenFile;

/** The model of a tokens file, which also has the token {@link #ADMIN} with all permissions. */
record Tokens(List<Token> others) {

    static final String ADMIN = "admin";
    static final Tokens NONE = new Tokens(List.of());

    record Token(String name, String prefix, List<String> permissions) {}

    boolean allow(String name, String permission, String key) {
        return name.equals(ADMIN) || others.stream().anyMatch(each -> each.name.equals(name)
                && key.startsWith(each.prefix) && each.permissions.contains(permission));
    }

    String yaml() {
        return "tokens:\n" + TokenFile.token(ADMIN, "", "read, write, delete, admin") + others.stream()
                .map(each -> TokenFile.token(each.name, each.prefix, String.join(", ", each.permissions)))
                .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return others.toString();
    }
}
