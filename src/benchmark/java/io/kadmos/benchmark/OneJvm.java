package io.kadmos.benchmark;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.springframework.boot.builder.SpringApplicationBuilder;

import io.kadmos.Kadmos;

/**
 * Runs all nodes of a cluster in one JVM. Each has its own ports, event loop and database, but they share the work of
 * the JIT, which for nine processes on two cores takes longer than a benchmark.
 */
public final class OneJvm {

    /** The heap of a node with the chart's default memory limit. */
    private static final int HEAP_MEBIBYTES = 512;
    private static final int PERCENT = 100;
    private static final String NEXT_NODE = "next-node";

    private OneJvm() {}

    /** Joins the command lines that would start each node as a process. */
    static List<String> command(List<List<String>> ofNodes) {
        List<String> first = ofNodes.getFirst();
        int jar = first.indexOf("-jar");
        URI ownClasses = URI.create(OneJvm.class.getProtectionDomain().getCodeSource().getLocation().toString());
        List<String> command = new ArrayList<>(first.subList(0, jar));
        command.addAll(List.of("-Xmx" + HEAP_MEBIBYTES * ofNodes.size() + "m", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp",
                first.get(jar + 1) + File.pathSeparator + Path.of(ownClasses), OneJvm.class.getName()));
        for (List<String> node : ofNodes) {
            command.addAll(node.subList(jar + 2, node.size()));
            command.addAll(List.of("--kadmos.limits.heap-share=" + PERCENT / ofNodes.size() + "%", NEXT_NODE));
        }
        return command;
    }

    /** Takes the settings of each node, followed by a separator. */
    public static void main(String[] arguments) {
        int from = 0;
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].equals(NEXT_NODE)) {
                new SpringApplicationBuilder(Kadmos.class).run(Arrays.copyOfRange(arguments, from, i));
                from = i + 1;
            }
        }
    }
}
