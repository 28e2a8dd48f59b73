package io.kadmos.cli.access;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Digests;
import io.kadmos.format.Json;

/**
 * {@code kadmos token create-secrets}, which a hook Job of the Helm chart runs. It never changes an existing key or
 * token. The plan is private to the chart, and has these members:
 *
 * <ul>
 * <li>{@code metadata}: the labels and annotations of each Secret
 * <li>{@code keyring}: the name of the keyring's Secret, if one is needed
 * <li>{@code generatedTokens}: the {@code secret}, {@code name} and {@code rules} of each token to generate
 * <li>{@code tokens}: further entries of the tokens file
 * <li>{@code otherSections}: YAML that follows the tokens in that file
 * <li>{@code tokensFile}: the name of the tokens file's Secret, if one is needed
 * </ul>
 */
@Command(name = "create-secrets", hidden = true, description = "Create the missing Secrets of a Helm release.")
final class CreateSecretsCommand implements CliAction {

    private static final int SECRET_BYTES = 32;

    @Parameters(paramLabel = "PLAN", description = "A JSON file that describes the Secrets.")
    Path planFile = Path.of("");

    @Option(names = "--service-account-dir", paramLabel = "DIRECTORY", description = "The pod's credentials.")
    Path serviceAccount = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    @Override
    public void run(Terminal terminal) {
        Json plan = Json.parse(SecretStore.read(planFile))
                .orElseThrow(() -> Failure.usage(planFile + " must contain a JSON object"));
        Release release = new Release(new SecretStore(serviceAccount, terminal), plan.object("metadata"), terminal);
        if (plan.has("keyring")) {
            release.ensure(plan.text("keyring"),
                    new Json().put("main.key", encode(randomSecret())).put("primary", encode("main")));
        }
        List<Json> entries = new ArrayList<>();
        for (Json token : plan.list("generatedTokens", Json.class)) {
            entries.add(entry(token, release));
        }
        entries.addAll(plan.list("tokens", Json.class));
        if (plan.has("tokensFile")) {
            release.writeTokensFile(plan.text("tokensFile"), entries, plan.text("otherSections"));
        }
    }

    private static Json entry(Json token, Release release) {
        String name = token.text("secret");
        Json secret = release.ensure(name, new Json().put("token", encode(randomSecret())));
        String text = new String(Base64.getDecoder().decode(secret.object("data").text("token")),
                StandardCharsets.UTF_8);
        if (text.isBlank()) {
            throw new Failure("the Secret " + name + " must have the key \"token\"; delete it to get a new token");
        }
        return new Json().put("name", token.text("name"))
                .put("sha256", HexFormat.of().formatHex(Digests.of("SHA-256", text)))
                .put("rules", token.list("rules", Json.class));
    }

    private static String randomSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The Secrets of one Helm release. */
    private record Release(SecretStore store, Json metadata, Terminal terminal) {

        /**
         * Returns the Secret, which is created with this data if it is absent. An existing Secret gets the annotations,
         * which prevent its deletion if an older chart had it in its manifest.
         */
        Json ensure(String name, Json data) {
            Optional<Json> existing = store.find(name);
            if (existing.isEmpty()) {
                Json created = store.create(name, metadata, data);
                terminal.print("Created the Secret " + name);
                return created;
            }
            if (owns(existing.get())) {
                store.merge(name, new Json().put("metadata", metadata));
            }
            terminal.print("Found the Secret " + name);
            return existing.get();
        }

        /** The file has only hashes, and is derived from the plan and the tokens. JSON is valid YAML. */
        void writeTokensFile(String name, List<Json> entries, String otherSections) {
            StringBuilder file = new StringBuilder("tokens:\n");
            entries.forEach(entry -> file.append("  - ").append(entry).append('\n'));
            Json data = new Json().put("tokens.yaml", encode(file + otherSections));
            if (!owns(ensure(name, data))) {
                throw new Failure("the Secret " + name + " was not created by this chart, and is left unchanged; to"
                        + " use it, set auth.existingSecret=" + name);
            }
            store.merge(name, new Json().put("data", data));
            terminal.print("Wrote the hashes of " + Counts.of(entries.size(), "token") + " to the Secret " + name);
        }

        private boolean owns(Json secret) {
            Json labels = secret.object("metadata").object("labels");
            return Stream.of("app.kubernetes.io/name", "app.kubernetes.io/managed-by")
                    .allMatch(label -> labels.text(label).equals(metadata.object("labels").text(label)));
        }
    }
}
