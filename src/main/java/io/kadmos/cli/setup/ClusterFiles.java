package io.kadmos.cli.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

import io.kadmos.cli.common.Terminal;
import io.kadmos.format.Digests;
import io.kadmos.format.Text;

/**
 * The directory that {@code kadmos init} writes. All its files are private, and none is ever overwritten.
 *
 * @param zones the zone of each host that has one
 */
public record ClusterFiles(Path directory, NodeLayout layout, Map<String, String> zones) {

    static final String CLIENT_SETTINGS = "admin.env";
    private static final String AUTHORITY = "ca.p12";
    private static final String SECRET = "cluster.secret";
    private static final String SEEDS = "cluster.seeds";
    private static final String SETTINGS = "application.yml";
    private static final int SECRET_BYTES = 32;
    private static final int MAX_FURTHER_SEEDS = 8;

    /** Writes a new cluster. The directory appears only when it is complete. */
    void create(List<String> hosts) throws IOException {
        writeDirectory(directory, draft -> {
            CertificateAuthority authority = CertificateAuthority.create(draft.resolve(AUTHORITY));
            restrict(authority.file());
            String token = newSecret();
            write(draft.resolve("ca.crt"), authority.certificate());
            write(draft.resolve(SECRET), newSecret() + "\n");
            write(draft.resolve(SEEDS), each(hosts, "%s:7400") + "\n");
            write(draft.resolve(CLIENT_SETTINGS), """
                    export KADMOS_URL=%s
                    export KADMOS_CA_FILE='%s'
                    export KADMOS_TOKEN=%s
                    """.formatted(each(hosts, "https://%s:8080"),
                    directory.resolve("ca.crt").toString().replace("'", "'\\''"), token));
            for (Map.Entry<String, String> file : layout.files().entrySet()) {
                write(draft.resolve(file.getKey()), file.getValue() + "\n");
            }
            for (String host : hosts) {
                writeDirectory(draft.resolve(host), node -> {
                    new ClusterFiles(draft, layout, zones).writeNode(node, host, zones.get(host), hosts);
                    write(node.resolve("tokens.yaml"), tokens(token));
                });
            }
        });
    }

    /** Writes a node that joins later. It gets no tokens file, because the first one may have revoked tokens by now. */
    void add(String host) throws IOException {
        writeDirectory(directory.resolve(host), node -> writeNode(node, host, zones.get(host), List.of()));
    }

    /** These files with the zone and the paths that a node's settings have, unless others are given. */
    ClusterFiles asFormerly(String host, @Nullable String configDirectory, @Nullable String dataDirectory)
            throws IOException {
        SettingsFile settings = settingsOf(host);
        Map<String, String> withFormerZone = new HashMap<>(zones);
        withFormerZone.computeIfAbsent(host, _ -> settings.get("kadmos.node.zone"));
        String tokens = settings.get("kadmos.http.auth.tokens-file");
        String formerConfig = tokens == null || !tokens.startsWith("/") ? null : tokens.replaceFirst("/[^/]*$", "");
        return new ClusterFiles(directory, layout.with(List.of(), formerConfig, settings.get("kadmos.node.data-dir"))
                .with(List.of(), configDirectory, dataDirectory), withFormerZone);
    }

    SettingsFile settingsOf(String host) throws IOException {
        return SettingsFile.read(directory.resolve(host).resolve(SETTINGS));
    }

    /** Rewrites a node, like {@link #add}. Returns the new path of its former directory, which no procedure uses. */
    Path replace(String host) throws IOException {
        Path current = directory.resolve(host);
        Path former = replacedNameOf(current);
        writeDirectory(current, node -> {
            writeNode(node, host, zones.get(host), List.of());
            Files.move(current, former);
        });
        return former;
    }

    /** Issues a new certificate for a node, and returns its file. An earlier one of that day is renamed. */
    Path renew(String host, LocalDate today) throws IOException {
        Path file = directory.resolve(host).resolve("tls-" + today + ".pem");
        String certificate = authority().issue(layout.namesOf(host));
        if (Files.exists(file)) {
            Files.move(file, replacedNameOf(file));
        }
        write(file, certificate);
        return file;
    }

    private static Path replacedNameOf(Path path) {
        return path.resolveSibling(path.getFileName() + ".replaced-" + Instant.now().toEpochMilli());
    }

    /** Whether the directory has the files from which nodes are made. */
    static boolean isOfCluster(Path directory) {
        return Stream.of(AUTHORITY, SECRET, SEEDS).map(directory::resolve).allMatch(Files::isRegularFile);
    }

    private CertificateAuthority authority() {
        return new CertificateAuthority(directory.resolve(AUTHORITY));
    }

    private void writeNode(Path node, String host, @Nullable String zone, List<String> initialMembers)
            throws IOException {
        write(node.resolve("tls.pem"), authority().issue(layout.namesOf(host)));
        write(node.resolve(SETTINGS), """
                # The settings of %1$s, for %5$s. "kadmos serve --help" describes every setting.
                kadmos:
                  node:
                    name: "%1$s"
                    data-dir: "%6$s"%7$s
                  cluster:
                    secret: "%2$s"
                    initial-members: "%3$s"
                  peer:
                    seeds: "%4$s"
                  http:
                    auth:
                      mode: token
                      tokens-file: "%5$s/tokens.yaml"%8$s

                server.ssl.bundle: web
                spring.ssl.bundle:
                  pem.web:
                    reload-on-update: true
                    keystore:
                      certificate: "file:%5$s/tls.pem"
                      private-key: "file:%5$s/tls.pem"
                """.formatted(host, read(directory.resolve(SECRET)), String.join(",", initialMembers),
                initialMembers.isEmpty() ? seedsWith(host) : read(directory.resolve(SEEDS)),
                escaped(layout.configDirectory()), escaped(layout.dataDirectory()),
                zone == null ? "" : "\n    zone: \"" + escaped(zone) + "\"",
                (initialMembers.isEmpty() ? auditLevel() : Optional.<String>empty())
                        .map(level -> "\n  audit:\n    level: " + level).orElse("")));
    }

    /** The highest audit level in the settings of the nodes, unless none has an audit log. */
    Optional<String> auditLevel() throws IOException {
        Set<String> levels = new HashSet<>();
        for (String host : hosts()) {
            levels.add(String.valueOf(settingsOf(host).get("kadmos.audit.level")).toLowerCase(Locale.ROOT));
        }
        return Stream.of("all", "writes").filter(levels::contains).findFirst();
    }

    /** The nodes that have a directory. */
    private List<String> hosts() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> Files.isRegularFile(entry.resolve(SETTINGS)))
                    .map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.startsWith(".") && !name.contains(".replaced-")).toList();
        }
    }

    /** The node that is the only seed, because the cluster began with it alone. */
    Optional<String> onlySeed() throws IOException {
        return Optional.of(read(directory.resolve(SEEDS))).filter(seeds -> !seeds.contains(","))
                .map(seed -> seed.replaceFirst(":\\d+$", ""));
    }

    /**
     * The seeds for a node that joins later. Beside an only seed, they name other nodes, through which that node finds
     * the cluster when it has lost its disk.
     */
    String seedsWith(String host) throws IOException {
        String seeds = read(directory.resolve(SEEDS));
        String first = onlySeed().orElse(null);
        if (first == null) {
            return seeds;
        }
        return Stream.concat(Stream.of(seeds), Stream.concat(hosts().stream(), Stream.of(host))
                .filter(name -> !name.equals(first)).distinct().sorted().limit(MAX_FURTHER_SEEDS)
                .map(name -> name + ":7400")).collect(Collectors.joining(","));
    }

    /** For double quotes in YAML. A value from a node's former settings can have any character. */
    private static String escaped(String text) {
        return Terminal.escape(text.replace("\\", "\\\\").replace("\"", "\\\""));
    }

    /** A tokens file that gives this token all permissions. */
    public static String tokens(String token) {
        return """
                # "kadmos token add" stores further tokens in the cluster. Keep this file the same on all nodes.
                tokens:
                  - name: admin
                    sha256: "%s"
                    rules:
                      - prefix: ""
                        allow: [read, write, delete, admin]
                """.formatted(HexFormat.of().formatHex(Digests.of("SHA-256", token)));
    }

    static String read(Path file) throws IOException {
        return Text.of(Files.readAllBytes(file)).orElseThrow(() -> new IOException(file + " " + Text.ENCODINGS))
                .strip();
    }

    private static String each(List<String> hosts, String format) {
        return hosts.stream().map(format::formatted).collect(Collectors.joining(","));
    }

    private static String newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }

    @FunctionalInterface
    private interface Contents {
        void writeTo(Path directory) throws IOException;
    }

    /** Java creates temporary directories private, so no other user can open a file before it is restricted. */
    private static void writeDirectory(Path target, Contents contents) throws IOException {
        Path draft = Files.createTempDirectory(target.getParent(), ".kadmos-init");
        try {
            contents.writeTo(draft);
            Files.move(draft, target);
        } finally {
            FileSystemUtils.deleteRecursively(draft);
        }
    }

    private static void write(Path file, String text) throws IOException {
        restrict(Files.createFile(file));
        Files.writeString(file, text);
    }

    static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        restrict(file);
    }

    private static void restrict(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
    }
}
