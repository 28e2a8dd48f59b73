package io.kadmos.client.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The environment variables that configure a client. Each method takes the option that overrides its variable.
 *
 * @param variables returns a variable without surrounding white space; empty if it is unset or blank
 */
public record Environment(Function<String, Optional<String>> variables, OptionNames names) {

    public static final String DEFAULT_URL = "http://localhost:8080";

    /** The {@linkplain #checkedUrl checked} URLs, of which there is at least one. */
    public List<String> urls(@Nullable String option) {
        String all = Optional.ofNullable(option).or(() -> variables.apply("KADMOS_URL")).orElse(DEFAULT_URL);
        List<String> urls = Stream.of(all.split(",")).map(String::strip).filter(url -> !url.isEmpty())
                .map(url -> checkedUrl(url, names)).toList();
        if (urls.isEmpty()) {
            throw ClientFailure.invalid(names.url() + " must name at least one node");
        }
        return urls;
    }

    public Optional<String> token() {
        return variables.apply("KADMOS_TOKEN").map(token -> TokenFile.checked(token, "KADMOS_TOKEN"));
    }

    /** The file with the token, if there is one. {@code KADMOS_TOKEN} overrides {@code KADMOS_TOKEN_FILE}. */
    public @Nullable Path tokenFile(@Nullable Path option) {
        return variables.apply("KADMOS_TOKEN").isPresent() ? option : file(option, "KADMOS_TOKEN_FILE");
    }

    /** The PEM files, which are not read yet. */
    public Tls tls(@Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile) {
        return new Tls(file(caFile, "KADMOS_CA_FILE"), file(certFile, "KADMOS_CERT_FILE"),
                file(keyFile, "KADMOS_KEY_FILE"));
    }

    private @Nullable Path file(@Nullable Path option, String variable) {
        try {
            return option != null ? option : variables.apply(variable).map(Path::of).orElse(null);
        } catch (InvalidPathException e) {
            throw ClientFailure.invalid(variable + " must be a valid path in this locale: " + e.getReason());
        }
    }

    /** Returns the URL without a final slash. It may have a path, under which a proxy serves the API. */
    public static String checkedUrl(String url, OptionNames names) {
        if (url.contains("@")) {
            throw ClientFailure.invalid("a URL must not contain credentials; use " + names.token());
        }
        try {
            URI uri = new URI(url);
            if (url.matches("(?i)https?://[^?#]+") && uri.getHost() != null && uri.getPort() <= 0xffff) {
                return url.replaceFirst("/+$", "");
            }
        } catch (URISyntaxException e) { // reported below
        }
        throw ClientFailure
                .invalid("a URL must have the form http://host:8080 or https://host:8080, not \"" + url + "\"");
    }
}
