package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A local SeaweedFS from the {@code weed} on the PATH: a master, three volume servers and a filer. */
final class SeaweedFs implements AutoCloseable {

    private static final int COPIES = 3;

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private int filerPort;

    private SeaweedFs(Path directory) {
        this.directory = directory;
    }

    /** Starts all servers, with their data below a directory. */
    static SeaweedFs start(Path directory) throws IOException, InterruptedException {
        SeaweedFs started = new SeaweedFs(directory);
        try {
            started.launchAll();
        } catch (IOException | InterruptedException e) {
            started.close();
            throw e;
        }
        return started;
    }

    /** The URL for an upload that is synced. SeaweedFS 4.18 syncs only the first of the copies. */
    String uploadUrl(String name) {
        return url(name) + "?fsync=true";
    }

    String url(String name) {
        return "http://127.0.0.1:" + filerPort + "/" + name;
    }

    private void launchAll() throws IOException, InterruptedException {
        List<Integer> ports = launch("master", "-mdir", "/dir/status", "-peers=none", "-defaultReplication=002",
                "-telemetry=false");
        String master = "-master=127.0.0.1:" + ports.getFirst() + "." + ports.getLast();
        for (int i = 0; i < COPIES; i++) {
            launch("volume", "-dir", "/status", master);
        }
        filerPort = launch("filer", "-defaultStoreDir", "/", master, "-localSocket=" + directory.resolve("filer.sock"))
                .getFirst();
        awaitUpload();
    }

    /** The servers respond before they have registered with the master, and uploads get 500 until then. */
    private void awaitUpload() throws IOException, InterruptedException {
        Path file = Files.write(directory.resolve("first"), new byte[1 << 20]);
        if (new ProcessBuilder("curl", "-fs", "--noproxy", "*", "--retry", "60", "--retry-delay", "1", "-T",
                file.toString(), uploadUrl("first")).redirectOutput(ProcessBuilder.Redirect.DISCARD).start()
                .waitFor() != 0) {
            throw new IOException("SeaweedFS accepts no upload");
        }
    }

    /** Returns the HTTP and gRPC ports of the server once it responds. */
    private List<Integer> launch(String server, String directoryOption, String health, String... options)
            throws IOException, InterruptedException {
        List<Integer> ports = Nodes.freePorts(2);
        Path data = Files.createDirectory(directory.resolve(server + "-" + processes.size()));
        List<String> command = new ArrayList<>(List.of("weed", "-logdir=" + data, server, "-ip=127.0.0.1",
                "-port=" + ports.getFirst(), "-port.grpc=" + ports.getLast(), directoryOption + "=" + data));
        command.addAll(List.of(options));
        processes.add(new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(data.resolve("output").toFile()).start());
        Nodes.awaitReady(processes.getLast(), "http://127.0.0.1:" + ports.getFirst() + health);
        return ports;
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
