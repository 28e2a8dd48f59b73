package io.kadmos.chart;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.kadmos.testing.Tool;

/** A call of {@code helm template} with the Helm 3 of this machine. It contacts no cluster, and omits hooks. */
final class HelmTemplate {

    private static final String OLDEST_KUBERNETES = "v1.30.0";

    private final List<String> arguments = new ArrayList<>(List.of("template", "--no-hooks"));

    HelmTemplate(Path chart, String release, String namespace) {
        arguments.addAll(List.of(release, chart.toString(), "--namespace=" + namespace));
        onKubernetes(OLDEST_KUBERNETES);
    }

    static Tool helm() {
        return Tool.named("helm3");
    }

    HelmTemplate onKubernetes(String version) {
        return with("--kube-version=" + version);
    }

    HelmTemplate withValuesFile(Path file) {
        return with("--values=" + file);
    }

    HelmTemplate set(String key, Object value) {
        return with("--set=" + key + "=" + value);
    }

    /**
     * Returns the manifests.
     *
     * @throws IllegalStateException with Helm's error, if it refuses the chart or a value
     */
    String call() throws IOException {
        Path errors = Files.createTempFile("helm", ".log");
        try {
            List<String> command = new ArrayList<>(List.of(helm().path().toString()));
            command.addAll(arguments);
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
            // A call is so short that Go's collector and its threads would waste a quarter of the CPU time.
            builder.environment().putAll(Map.of("GOGC", "off", "GOMAXPROCS", "1"));
            Process helm = builder.start();
            try (InputStream out = helm.getInputStream()) {
                String manifests = new String(out.readAllBytes(), StandardCharsets.UTF_8);
                if (helm.onExit().join().exitValue() != 0) {
                    throw new IllegalStateException(Files.readString(errors));
                }
                return manifests;
            }
        } finally {
            Files.delete(errors);
        }
    }

    private HelmTemplate with(String argument) {
        arguments.add(argument);
        return this;
    }
}
