package io.kadmos.cli.setup;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.Arguments;
import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.dht.text.Counts;

/** {@code kadmos init}. It works without a cluster. */
@Command(description = "Write the settings, secrets and TLS certificates of a new cluster.", footer = {
        "%nEach node gets a directory, whose files belong in its /etc/kadmos. No file is overwritten.", "%nExamples:",
        "  kadmos init host-0 host-1 host-2 --zone a,b,c --extra-name kv.example.com",
        "  kadmos init --add host-3 --zone a", "  kadmos init --replace host-1",
        "  kadmos init --renew host-0 host-1 host-2"})
public final class InitCommand implements CliAction {

    private static final int MAX_NODES = 250;
    private static final int MAX_HOST_LENGTH = 253;
    private static final String INITIAL_MEMBERS = "kadmos.cluster.initial-members";
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[1-9]?[0-9]|10[0-9])";
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern HOST = Pattern
            .compile(OCTET + "(\\." + OCTET + "){3}|(?![0-9.]+$)" + LABEL + "(\\." + LABEL + ")*");

    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9][\\w.-]{0,62}");
    /** Other characters would need escapes in YAML, in Spring's placeholders or in a URL. */
    private static final Pattern DIRECTORY = Pattern.compile("/[\\w./@+-]{1,1000}");

    @Parameters(arity = "1..*", paramLabel = "HOST",
            description = "The DNS name or IPv4 address at which clients and the other nodes reach a node.")
    List<String> names = List.of();

    @Option(names = "--dir", paramLabel = "DIRECTORY",
            description = "The cluster's directory. Default: kadmos-cluster.")
    Path directory = Path.of("kadmos-cluster");

    @Option(names = "--add", description = "Write the directories of nodes that join the existing cluster.")
    boolean adds;

    @Option(names = "--replace",
            description = "Write the directories of dead nodes again, for the machines that replace them.")
    boolean replaces;

    @Option(names = "--renew", description = "Issue new certificates for existing nodes.")
    boolean renews;

    @Option(names = "--extra-name", split = ",", paramLabel = "NAME",
            description = "A further name or address for all certificates from now on, such as a load balancer's.")
    List<String> extraNames = List.of();

    @Option(names = "--zone", split = ",", paramLabel = "ZONE",
            description = "The zone of each HOST in their order, or one zone for all.")
    List<String> zoneNames = List.of();

    @Option(names = "--config-dir", paramLabel = "PATH",
            description = "Where a node's files will be on its machine. Default: /etc/kadmos.")
    @Nullable String configDirectory;

    @Option(names = "--data-dir", paramLabel = "PATH",
            description = "Where a node keeps its data. Default: /var/lib/kadmos.")
    @Nullable String dataDirectory;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    @Override
    public void run(Terminal terminal) {
        List<String> hosts = hosts("HOST", names);
        checkOptions();
        Arguments.requireUsable(directory);
        Path cluster = directory.toAbsolutePath().normalize();
        boolean isNew = !adds && !replaces && !renews;
        if (!isNew && !ClusterFiles.isOfCluster(cluster)) {
            throw new Failure(directory + " must be a directory that \"kadmos init\" has written; name it with --dir");
        }
        try {
            NodeLayout layout = (isNew ? NodeLayout.DEFAULT : NodeLayout.read(cluster))
                    .with(hosts("--extra-name", extraNames), configDirectory, dataDirectory);
            ClusterFiles files = new ClusterFiles(cluster, layout, zones(hosts));
            if (isNew) {
                create(files, hosts, terminal);
                return;
            }
            if (renews) {
                renew(files, hosts, terminal);
            } else {
                addOrReplace(files, hosts, terminal);
            }
            layout.saveNames(cluster);
        } catch (FileAlreadyExistsException e) {
            throw new Failure(e.getFile() + " exists, and is not overwritten");
        } catch (IOException e) {
            throw Failure.cannot("write to " + directory, e);
        }
    }

    private void checkOptions() {
        if (Stream.of(adds, replaces, renews).filter(isSet -> isSet).count() > 1) {
            throw Failure.usage("at most one of --add, --replace and --renew must be given");
        }
        if (renews && (!zoneNames.isEmpty() || configDirectory != null || dataDirectory != null)) {
            throw Failure.usage("--renew writes only certificates, so it must not have a zone or a path");
        }
        for (String path : Stream.concat(Stream.ofNullable(configDirectory), Stream.ofNullable(dataDirectory))
                .toList()) {
            if (!DIRECTORY.matcher(path).matches()) {
                throw Failure.usage("PATH must be absolute, and have only ASCII letters, digits and . _ - + @ /, not \""
                        + path + "\"");
            }
        }
    }

    private Map<String, String> zones(List<String> hosts) {
        if (zoneNames.size() > 1 && zoneNames.size() != hosts.size()) {
            throw Failure.usage("--zone must name one zone, or one for each of the " + Counts.of(hosts.size(), "host"));
        }
        Map<String, String> zones = new HashMap<>();
        for (int i = 0; i < hosts.size() && !zoneNames.isEmpty(); i++) {
            String zone = zoneNames.get(i % zoneNames.size());
            if (!ZONE.matcher(zone).matches()) {
                throw Failure.usage("ZONE must be 1 to 63 letters, digits, dots, hyphens and underscores, and start"
                        + " with a letter or digit, not \"" + zone + "\"");
            }
            zones.put(hosts.get(i), zone);
        }
        return zones;
    }

    private static List<String> hosts(String label, List<String> names) {
        List<String> hosts = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
        for (String host : hosts) {
            if (host.length() > MAX_HOST_LENGTH || !HOST.matcher(host).matches()) {
                throw Failure.usage(
                        label + " must be a DNS name or an IPv4 address, without a port, not \"" + host + "\"");
            }
        }
        if (Set.copyOf(hosts).size() < hosts.size()) {
            throw Failure.usage("each " + label + " must appear only once");
        }
        return hosts;
    }

    private void create(ClusterFiles files, List<String> hosts, Terminal terminal) throws IOException {
        if (hosts.size() > MAX_NODES) {
            throw Failure.usage("a cluster must have at most " + MAX_NODES + " nodes");
        }
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new Failure(directory + " exists, and is not overwritten; use --add for a further node, or --dir for"
                    + " another cluster");
        }
        files.create(hosts);
        hosts.forEach(host -> reportNode(files, host, terminal));
        terminal.print("Wrote " + directory.resolve(ClusterFiles.CLIENT_SETTINGS) + ", with the administrator's token");
        terminal.print(expiry() + " Keep " + directory + " private: it grants full access.");
    }

    private void addOrReplace(ClusterFiles files, List<String> hosts, Terminal terminal) throws IOException {
        for (String host : hosts) {
            if (replaces) {
                requireNode(host);
            } else if (Files.exists(directory.resolve(host), LinkOption.NOFOLLOW_LINKS)) {
                throw new Failure(directory.resolve(host) + " exists, and is not overwritten. Do not install it again,"
                        + " because it may have revoked tokens; use --replace for a new machine with this name");
            }
        }
        for (String host : hosts) {
            if (replaces) {
                replace(files.asFormerly(host, configDirectory, dataDirectory), host, terminal);
            } else {
                files.add(host);
                reportNode(files, host, terminal);
            }
        }
        terminal.print("Add the current tokens.yaml of a running node, its policies file if it has one, and any"
                + " settings that you have changed there. " + files.auditLevel()
                        .map(level -> "The audit level is " + level + ", as in the other nodes' files.")
                        .orElse("The files have no audit level; if the cluster has one, set kadmos.audit.level."));
        String first = files.onlySeed().orElse(null);
        if (adds && first != null) {
            terminal.print(first + " is its own only seed, so with an empty disk it would bootstrap a second cluster."
                    + " Set this in its application.yml, here and on that node. Restart it once kadmos status --wait"
                    + " succeeds:");
            terminal.print("  seeds: \"" + Terminal.escape(files.seedsWith(first)) + "\"");
        }
    }

    private void replace(ClusterFiles files, String host, Terminal terminal) throws IOException {
        SettingsFile former = files.settingsOf(host);
        terminal.print("Moved the former files to " + directory.resolve(files.replace(host).getFileName()));
        reportNode(files, host, terminal);
        SettingsFile written = files.settingsOf(host);
        List<String> missing = former.namesMissingFrom(written);
        if (!missing.isEmpty()) {
            terminal.print("Its application.yml lacks these former settings: "
                    + Terminal.escape(String.join(", ", missing)));
        }
        List<String> changed = written.namesDifferingFrom(former); // without their values, which may be secret
        if (!changed.isEmpty()) {
            terminal.print("Its application.yml changes these settings: " + String.join(", ", changed));
        }
        if (changed.contains(INITIAL_MEMBERS)) {
            terminal.print("Leave " + INITIAL_MEMBERS + " empty, because the new machine joins the existing cluster.");
        }
    }

    private void requireNode(String host) {
        if (!Files.isDirectory(directory.resolve(host))) {
            throw new Failure(host + " must be a node in " + directory + "; use --add for a further node");
        }
    }

    private void reportNode(ClusterFiles files, String host, Terminal terminal) {
        terminal.print(
                "Wrote " + directory.resolve(host) + ", for " + files.layout().configDirectory() + " on " + host);
    }

    private void renew(ClusterFiles files, List<String> hosts, Terminal terminal) throws IOException {
        hosts.forEach(this::requireNode);
        for (String host : hosts) {
            Path file = files.renew(host, LocalDate.now(ZoneOffset.UTC));
            terminal.print(
                    "Wrote " + directory.resolve(host).resolve(file.getFileName()) + ", for "
                            + files.layout().configDirectory() + "/tls.pem");
        }
        terminal.print(expiry());
    }

    private static String expiry() {
        return "The certificates expire on "
                + LocalDate.now(ZoneOffset.UTC).plusDays(CertificateAuthority.NODE_VALIDITY.toDays()) + ".";
    }
}
