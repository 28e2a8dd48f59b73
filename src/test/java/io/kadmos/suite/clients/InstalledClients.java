package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.SpringBootVersion;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ManualPage;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/**
 * An application outside the checkout, into which the three clients are installed as docs/clients.md says: from the
 * archive. Java and Python have the oldest versions that the clients support.
 */
final class InstalledClients {

    private static final String POM = """
            <project><modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>outside</artifactId><version>1</version>
              <properties>
                <maven.compiler.release>17</maven.compiler.release>
                <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
              </properties>
              <dependencies>DEPENDENCY</dependencies>
            </project>""";
    static final String MAIN_CLASS = """
            import io.kadmos.client.*;
            import java.nio.file.*;
            import java.time.Duration;
            import java.util.List;
            public class NAME { public static void main(String[] arguments) throws Exception { BODY } }
            """;
    /** Maven writes to a repository of the test, and pip takes the build backend from the Python installation. */
    private static final String PREPARATION = """
            mkdir opt && tar -xzf "${JAR%.jar}.tar.gz" -C opt --strip-components 1
            "$PYTHON" -m venv --without-pip --system-site-packages venv
            pip() { venv/bin/python -m pip "$@" --no-index --no-build-isolation; }
            echo '{"private":true}' > package.json
            export npm_config_offline=true npm_config_audit=false npm_config_update_notifier=false
            export top=$PWD MAVEN_OPTS=-XX:TieredStopAtLevel=1
            mvn() { "$CHECKOUT/mvnw" -B -ntp -q "-Dmaven.repo.local=$top/repository" \\
                "-Dmaven.repo.local.tail=$HOME/.m2/repository" "$@"; }
            """;
    /** The output of pip freeze names the archive's directory. The lock file of npm must not need it. */
    private static final String REINSTALLATION = """
            venv/bin/python -m pip freeze --local > requirements.txt
            venv/bin/python -m pip uninstall --yes kadmos-client
            pip install -r requirements.txt
            rm -r opt kadmos-client node_modules
            npm ci --cache empty-cache
            mvn compile dependency:build-classpath -Dmdep.outputFile=class-path
            """;

    private final Path directory;
    private final Path java17;
    private final Path python = Tool.named("python3.9").path();
    private final Path node = Tool.named("node").path();
    private String classPath = "";

    InstalledClients(Path directory) throws IOException {
        this.directory = directory;
        try (Stream<Path> homes = Files.list(Path.of("/usr/lib/jvm"))) {
            List<Path> found = homes.filter(home -> home.toString().matches(".*-17\\b.*"))
                    .filter(home -> Files.isExecutable(home.resolve("bin/javac"))).toList();
            assumeTrue(!found.isEmpty(), "a JDK 17 is not installed");
            java17 = found.getFirst();
        }
        Files.createDirectories(directory.resolve("src/main/java"));
    }

    /** Adds a program. In Java, it must be added before the installation, and may be just the body of a method. */
    void save(ClientLanguage language, String name, String source) throws IOException {
        switch (language) {
            case PYTHON -> Files.writeString(directory.resolve(name + ".py"), source);
            case JAVASCRIPT -> Files.writeString(directory.resolve(name + ".mjs"), source);
            case JAVA -> Files.writeString(directory.resolve("src/main/java/" + name + ".java"),
                    source.startsWith("import ") ? source : MAIN_CLASS.replace("NAME", name).replace("BODY", source));
        }
    }

    /** Installs the clients, reinstalls them from the lock files, and removes the archive's files. */
    void install() throws Exception {
        Files.writeString(directory.resolve("pom.xml"),
                POM.replace("DEPENDENCY", ManualPage.examples("Installing", "xml", 1).getFirst()));
        List<String> blocks = ManualPage.examples("Installing", "sh", 3);
        assertThat(List.of("java", "python", "javascript")).zipSatisfy(blocks,
                (name, block) -> assertThat(Path.of("src/clients", name, "README.md")).content().contains(block));
        String commands = String.join("", blocks).replace("/opt/kadmos", "./opt");
        Script.start(directory, Map.of("JAR", ProcessNode.jar().toAbsolutePath().toString(), "PYTHON",
                python.toString(), "JAVA_HOME", java17.toString(), "CHECKOUT", Path.of("").toAbsolutePath().toString()),
                PREPARATION + commands + REINSTALLATION).succeed();

        String libraries = Files.readString(directory.resolve("class-path"));
        List<Path> jars = Stream.of(libraries.split(File.pathSeparator)).map(Path::of).toList();
        assertThat(jars).map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
                .containsExactly("kadmos-client", "jackson-core");
        assertThat(jars.getFirst()).startsWith(directory);
        assertThat(Files.size(jars.getFirst())).isLessThan(300_000);
        assertThat(Path.of(jars.getFirst().toString().replaceFirst("\\.jar$", "-sources.jar"))).exists();
        assertThat(Path.of(jars.getFirst().toString().replaceFirst("\\.jar$", "-javadoc.jar"))).exists();
        assertThat(directory.resolve("venv/lib/python3.9/site-packages/kadmos/py.typed")).exists();
        assertThat(directory.resolve("node_modules/kadmos-client/index.d.ts")).exists();
        classPath = directory.resolve("target/classes") + File.pathSeparator + libraries;
    }

    /** Creates a project with the guide's Spring example, runs its test as the guide says, and returns the report. */
    String testSpringExample() throws Exception {
        Path project = directory.resolve("shop");
        List<String> sources = ManualPage.examples("Spring Boot", "java", 2);
        Files.writeString(Files.createDirectories(project.resolve("src/main/java/shop")).resolve("Shop.java"),
                sources.getFirst());
        Files.writeString(Files.createDirectories(project.resolve("src/test/java/shop")).resolve("ShopTest.java"),
                sources.getLast());
        String starter = "<groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter%s</artifactId>"
                + "<version>" + SpringBootVersion.getVersion() + "</version>";
        Files.writeString(project.resolve("pom.xml"),
                Files.readString(directory.resolve("pom.xml")).replace("<dependencies>",
                        "<parent>" + starter.formatted("-parent") + "<relativePath/></parent><dependencies><dependency>"
                                + starter.formatted("") + "</dependency><dependency>" + starter.formatted("-test")
                                + "</dependency>"));
        String maven = "\"$CHECKOUT/mvnw\" -B -q \"-Dmaven.repo.local=$PWD/../repository\""
                + " \"-Dmaven.repo.local.tail=$HOME/.m2/repository\" -DargLine=$MAVEN_OPTS";
        Script.start(project,
                Map.of("JAVA_HOME", java17.toString(), "CHECKOUT", Path.of("").toAbsolutePath().toString(),
                        "MAVEN_OPTS", "-XX:TieredStopAtLevel=1"),
                ManualPage.examples("Testing your application", "sh", 1).getFirst().replace("mvn", maven)
                        .replace("kadmos", JavaCommand.forNode().packagedJar().quoted()))
                .succeed();
        return Files.readString(project.resolve("target/surefire-reports/shop.ShopTest.txt"));
    }

    /** Prepares a run of a program, whose error output goes to {@link #errors}. */
    ProcessBuilder program(ClientLanguage language, String name, Map<String, String> environment) {
        ProcessBuilder builder = new ProcessBuilder(switch (language) {
            case PYTHON -> List.of(directory.resolve("venv/bin/python").toString(), name + ".py");
            case JAVASCRIPT -> List.of(node.toString(), name + ".mjs");
            case JAVA -> List.of(java17.resolve("bin/java").toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                    "-XX:ActiveProcessorCount=4", "-Xmx64m", "-cp", classPath, name);
        }).directory(directory.toFile()).redirectError(Redirect.appendTo(directory.resolve("errors").toFile()));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("KADMOS_"));
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().putAll(environment);
        return builder;
    }

    /** The error output of all programs so far. */
    String errors() throws IOException {
        return Files.readString(directory.resolve("errors"));
    }
}
