package io.kadmos.cli;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kadmos init}. It works without a cluster. */
@Command(description = "Write the settings, secrets and TLS certificates of a new cluster.", footer = {
        "%nEach node gets a directory, whose files belong in its /etc/kadmos. No file is overwritten.", "%nExamples:",
        "  kadmos init host-0 host-1 host-2", "  kadmos init --add host-3",
        "  kadmos init --renew host-0 host-1 host-2"})
final class InitCommand implements Action {

    private static final int MAX_NODES = 100;
    private static final int MAX_HOST_LENGTH = 253;
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[1-9]?[0-9]|10[0-9])";
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern HOST = Pattern
            .compile(OCTET + "(\\." + OCTET + "){3}|(?![0-9.]+$)" + LABEL + "(\\." + LABEL + ")*");

    @Parameters(arity = "1..*", paramLabel = "HOST",
            description = "The DNS name or IPv4 address at which clients and the other nodes reach a node.")
    List<String> names = List.of();

    @Option(names = "--dir", paramLabel = "DIRECTORY",
            description = "The cluster's directory. Default: kadmos-cluster.")
    Path directory = Path.of("kadmos-cluster");

    @Option(names = "--add", description = "Write the directories of nodes that join the existing cluster.")
    boolean adds;

    @Option(names = "--renew", description = "Issue new certificates for existing nodes.")
    boolean renews;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Print this help.")
    boolean wantsHelp;

    @Override
    public void run(Terminal terminal) {
        List<String> hosts = hosts();
        ClusterFiles files = new ClusterFiles(directory.toAbsolutePath().normalize());
        if (adds && renews) {
            throw Failure.usage("--add must not be combined with --renew");
        }
        if ((adds || renews) && !files.isOfCluster()) {
            throw new Failure(directory + " must be a directory that \"kadmos init\" has written; name it with --dir");
        }
        try {
            if (adds) {
                add(files, hosts, terminal);
            } else if (renews) {
                renew(files, hosts, terminal);
            } else {
                create(files, hosts, terminal);
            }
        } catch (FileAlreadyExistsException e) {
            throw new Failure(e.getFile() + " exists, and is not overwritten");
        } catch (IOException e) {
            throw Failure.cannot("write to " + directory, e);
        }
    }

    private List<String> hosts() {
        List<String> hosts = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
        for (String host : hosts) {
            if (host.length() > MAX_HOST_LENGTH || !HOST.matcher(host).matches()) {
                throw Failure.usage("HOST must be a DNS name or an IPv4 address, without a port, not \"" + host + "\"");
            }
        }
        if (Set.copyOf(hosts).size() < hosts.size()) {
            throw Failure.usage("each HOST must appear only once");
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
        hosts.forEach(host -> terminal.print("Wrote " + directory.resolve(host) + ", for /etc/kadmos on " + host));
        terminal.print("Wrote " + directory.resolve(ClusterFiles.CLIENT_SETTINGS) + ", with the administrator's token");
        terminal.print(expiry() + " Keep " + directory + " private: it grants full access.");
    }

    private void add(ClusterFiles files, List<String> hosts, Terminal terminal) throws IOException {
        for (String host : hosts) {
            if (Files.exists(directory.resolve(host), LinkOption.NOFOLLOW_LINKS)) {
                throw new FileAlreadyExistsException(directory.resolve(host).toString());
            }
        }
        for (String host : hosts) {
            files.add(host);
            terminal.print("Wrote " + directory.resolve(host) + ", for /etc/kadmos on " + host);
        }
        terminal.print("Add the current tokens.yaml of a running node, and any settings that you have changed there.");
    }

    private void renew(ClusterFiles files, List<String> hosts, Terminal terminal) throws IOException {
        for (String host : hosts) {
            if (!Files.isDirectory(directory.resolve(host))) {
                throw new Failure(host + " must be a node in " + directory + "; use --add for a further node");
            }
        }
        for (String host : hosts) {
            Path file = files.renew(host, LocalDate.now(ZoneOffset.UTC));
            terminal.print(
                    "Wrote " + directory.resolve(host).resolve(file.getFileName()) + ", for /etc/kadmos/tls.pem");
        }
        terminal.print(expiry());
    }

    private static String expiry() {
        return "The certificates expire on "
                + LocalDate.now(ZoneOffset.UTC).plusDays(CertificateAuthority.NODE_VALIDITY.toDays()) + ".";
    }
}
