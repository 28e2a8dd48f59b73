package io.kadmos.contract;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.test.util.ReflectionTestUtils;

import io.kadmos.config.startup.CommandLine;
import io.kadmos.dht.message.RequestType;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.problem.Problem;

/** The public names that a healthy node does not show, from the types and the source code that define them. */
final class CodeNames {

    /** Names that exist only as literals: the kind of name, and a pattern whose first group is the name. */
    private static final Map<String, String> LITERALS = Map.of(
            "exit-code", "(?:EXIT_STATUS = |System\\.exit\\()(\\d+)",
            "header", "\"(Kadmos-[A-Za-z-]+)\"",
            "json problem", "\\.with\\(\\s*\"(\\w+)\"",
            "cluster-event", "new EventMessage\\(\\s*\"([a-z-]+)\"",
            "cluster-event trouble", "\\btrouble\\(\\s*\"([a-z-]+)\"",
            "key-event", "event: ([a-z-]+)\\\\n");

    private final List<String> names = new ArrayList<>();

    private CodeNames() {}

    static List<String> collect() throws IOException, ClassNotFoundException {
        CodeNames code = new CodeNames();
        code.constants();
        code.settings("kadmos", Class.forName("io.kadmos.config.settings.KadmosSettings"));
        code.members("json key-event ", Class.forName("io.kadmos.http.common.KeyView"));
        for (Class<?> event : Class.forName("io.kadmos.http.events.EventMessage").getDeclaredClasses()) {
            if (event.isRecord()) {
                code.members("json cluster-event " + hyphenated(event.getSimpleName()) + " ", event);
            }
        }
        code.literals();
        return code.names;
    }

    private void constants() {
        Stream.of(Problem.Kind.values()).forEach(kind -> names.add("problem-type "
                + ReflectionTestUtils.getField(kind, "slug") + " " + ReflectionTestUtils.getField(kind, "status")));
        Stream.of(Readiness.Reason.values()).forEach(reason -> names.add("readiness-reason " + reason.code()));
        Stream.of(RequestType.values()).forEach(type -> names.add("metric-label type=" + type.typeName()));
        Stream.of(KeyChange.Kind.values()).forEach(kind -> names.add("key-event " + lowerCase(kind)));
        CommandLine.FLAGS.stream().filter(flag -> switch (CommandLine.read(List.of(flag), Set.of())) {
            case CommandLine.Print _, CommandLine.Local _, CommandLine.Demo _, CommandLine.Dev _ -> true;
            case CommandLine.OneNode _, CommandLine.Refuse _, CommandLine.Client _ -> false;
        }).forEach(flag -> names.add("flag " + flag));
        CommandLine.SWITCHES.forEach(flag -> names.add("flag " + flag));
    }

    /** A section of the settings is a record that is declared inside {@code KadmosSettings}. */
    private void settings(String prefix, Class<?> section) {
        for (RecordComponent component : section.getRecordComponents()) {
            String name = prefix + "." + hyphenated(component.getName());
            Class<?> type = component.getType();
            if (type.isRecord() && type.isMemberClass()) {
                settings(name, type);
                continue;
            }
            names.add("setting " + name);
            if (type.isEnum()) {
                Stream.of(type.getEnumConstants())
                        .forEach(value -> names.add("setting " + name + "=" + lowerCase(value)));
            }
        }
    }

    private void members(String prefix, Class<?> view) {
        Stream.of(view.getRecordComponents()).forEach(component -> names.add(prefix + component.getName()));
    }

    private void literals() throws IOException {
        StringBuilder source = new StringBuilder();
        try (Stream<Path> node = Files.walk(Path.of("src/main/java"));
                Stream<Path> client = Files.walk(Path.of("src/clients/java/src"));
                Stream<Path> files = Stream.concat(node, client)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                source.append(Files.readString(file));
            }
        }
        LITERALS.forEach((kind, pattern) -> Pattern.compile(pattern).matcher(source).results()
                .forEach(match -> names.add(kind + " " + match.group(1))));
    }

    private static String hyphenated(String camelCase) {
        return lowerCase(camelCase.replaceAll("(?<=[a-z])(?=[A-Z])", "-"));
    }

    private static String lowerCase(Object name) {
        return name.toString().toLowerCase(Locale.ROOT);
    }
}
