package io.kadmos.demo;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.config.settings.SettingException;

/**
 * The options of the demo.
 *
 * @param nodes the minimum number of nodes; a directory that has more nodes starts all of them
 * @param zones the number of zones, which may be 0; empty to keep the zones of the directory
 * @param otherArguments the arguments that are not options of the demo
 */
public record DemoOptions(Optional<Integer> nodes, int k, Optional<Integer> zones, int portOffset,
        List<String> otherArguments) {

    /** The first nodes have a gateway. They are also the smallest demo. */
    static final int GATEWAYS = 5;
    static final int MAX_NODES = 64;
    /** Enough for most lookups to take two hops, and few enough to add little to the start time. */
    static final int USUAL_NODES = 20;
    /** One zone for each copy, which is what {@code --zones} means without a number. */
    static final int USUAL_ZONES = 3;
    /** A zone is named by a letter. */
    static final int MAX_ZONES = 26;

    /** The text of {@code kadmos demo --help}. */
    public static final String HELP = """
            Usage: kadmos demo [--nodes N] [--k N] [--zones [N]] [--port-offset N]

            Starts a cluster in one process, on loopback, with its data in ./kadmos-demo. The first five
            nodes serve HTTP on ports 8080 to 8084. Ctrl-C stops all nodes.

              --nodes N         Number of nodes, 5 to 64. Default: 20 in a new demo. Existing nodes
                                always start.
              --k N             Contacts per k-bucket, 1 to 256. Default: 3.
              --zones [N]       Spread the nodes over N zones, 0 to 26, or over 3 without N, and use
                                balanced placement. Default: as before, or none in a new demo.
              --port-offset N   Add N to every port, 0 to 50000. Default: 0.
            """;

    private static final int DEFAULT_K = 3;

    private enum Option {
        NODES("--nodes", GATEWAYS, MAX_NODES), K("--k", 1, 256), ZONES("--zones", 0,
                MAX_ZONES), PORT_OFFSET("--port-offset", 0, 50_000);

        private final String flag;
        private final int min;
        private final int max;

        Option(String flag, int min, int max) {
            this.flag = flag;
            this.min = min;
            this.max = max;
        }

        int parse(String value) {
            int number = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
            if (number < min || number > max) {
                throw new SettingException(flag + " must be a number between " + min + " and " + max);
            }
            return number;
        }
    }

    public DemoOptions {
        otherArguments = List.copyOf(otherArguments);
    }

    /**
     * Reads options in the forms {@code --nodes 32} and {@code --nodes=32}.
     *
     * @throws SettingException if invalid
     */
    public static DemoOptions parse(List<String> arguments) {
        Map<Option, Integer> given = new EnumMap<>(Option.class);
        List<String> others = new ArrayList<>();
        List<String> rest = new ArrayList<>(arguments);
        while (!rest.isEmpty()) {
            String argument = rest.removeFirst();
            String[] parts = argument.split("=", 2);
            Optional<Option> option = Stream.of(Option.values()).filter(each -> each.flag.equals(parts[0])).findAny();
            if (option.isEmpty()) {
                others.add(argument);
            } else if (given.put(option.get(),
                    option.get().parse(parts.length == 2 ? parts[1] : takeValue(option.get(), rest))) != null) {
                throw new SettingException(parts[0] + " is given twice: it must be given once");
            }
        }
        return new DemoOptions(Optional.ofNullable(given.get(Option.NODES)), given.getOrDefault(Option.K, DEFAULT_K),
                Optional.ofNullable(given.get(Option.ZONES)), given.getOrDefault(Option.PORT_OFFSET, 0), others);
    }

    private static String takeValue(Option option, List<String> rest) {
        if (!rest.isEmpty() && !rest.getFirst().startsWith("--")) {
            return rest.removeFirst();
        }
        return option == Option.ZONES ? Integer.toString(USUAL_ZONES) : "";
    }
}
