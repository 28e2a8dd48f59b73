package io.kadmos.config.startup;

import java.io.FileNotFoundException;
import java.net.InetAddress;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.util.PlaceholderResolutionException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

import io.kadmos.config.settings.Setting;
import io.kadmos.config.settings.SettingException;
import io.kadmos.config.settings.ValueNotAllowedException;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.format.Text;
import io.kadmos.platform.net.PortUnavailableException;

/** Describes a startup failure in one line, if an operator can correct it. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class StartFailures implements FailureAnalyzer {

    /** The {@code SpringApplication} method that loads the settings, as it appears in a stack trace. */
    private static final String READING_SETTINGS = "prepareEnvironment";

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        return Stream.iterate(failure, each -> each != null, Throwable::getCause)
                .map(StartFailures::describe).flatMap(Optional::stream).reduce((outer, inner) -> inner)
                .or(() -> settingsUnread(failure)).map(line -> new FailureAnalysis(line, null, failure)).orElse(null);
    }

    private static Optional<String> describe(Throwable failure) {
        return Optional.ofNullable(switch (failure) {
            case SettingException setting -> setting.getMessage();
            case StorageException storage -> storage.getMessage();
            case PortUnavailableException port -> port.getMessage() + " (kadmos.peer.bind-host, kadmos.peer.port)";
            case PortInUseException port -> "cannot listen on TCP port " + port.getPort()
                    + ": it is in use (server.port, management.server.port)";
            case UnboundConfigurationPropertiesException unknown -> unknown.getUnboundProperties().stream()
                    .map(each -> each.getName().toString()).sorted()
                    .collect(Collectors.joining(", ", "", " is not a Kadmos setting"));
            case BindException binding -> conversion(binding);
            case FileNotFoundException missing -> "cannot read " + missing.getMessage();
            case NoSuchFileException missing -> "cannot read " + missing.getFile() + ": no such file";
            case PlaceholderResolutionException open -> open.getMessage() + ": a setting refers to an undefined"
                    + " setting or environment variable";
            case YAMLException yaml when yaml.getCause() instanceof CharacterCodingException ->
                "a YAML configuration file is not valid UTF-8: it " + Text.ENCODINGS;
            case ReaderException yaml -> "a YAML configuration file contains the character U+%04X: it %s"
                    .formatted(yaml.getCodePoint(), Text.ENCODINGS);
            default -> null;
        });
    }

    /** A failure before the context exists is caused by a file, variable or argument that Spring cannot read. */
    private static Optional<String> settingsUnread(Throwable failure) {
        if (Stream.of(failure.getStackTrace()).noneMatch(frame -> frame.getMethodName().equals(READING_SETTINGS))) {
            return Optional.empty();
        }
        return Optional.of(Stream.iterate(failure, each -> each != null, Throwable::getCause)
                .map(Throwable::getMessage).filter(Objects::nonNull).distinct()
                .collect(Collectors.joining(": ", "cannot read the settings: ", "")).replaceAll("\\s+", " "));
    }

    /** Describes a value that cannot be converted to the type of its setting. */
    private static @Nullable String conversion(BindException failure) {
        ConfigurationProperty property = failure.getProperty();
        if (property == null) {
            return null;
        }
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return Setting.invalid(property.getName().toString(), String.valueOf(property.getValue()),
                cause instanceof ValueNotAllowedException wrong ? wrong.allowed() : values(failure));
    }

    private static String values(BindException failure) {
        Class<?> type = failure.getTarget().getType().toClass();
        if (type == InetAddress.class) {
            return "an IP address or a resolvable host name";
        }
        return type.isEnum()
                ? Stream.of(type.getEnumConstants()).map(each -> each.toString().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(" or "))
                : switch (type.getSimpleName()) {
                    case "int", "Integer" -> "a 32-bit integer";
                    case "double" -> "a number";
                    case "boolean", "Boolean" -> "true or false";
                    case "Duration" -> "a duration with one unit, such as 500ms, 30s or 10m";
                    case "DataSize" -> "a size such as 512B, 64KB or 1MB";
                    default -> "a value of type " + type.getSimpleName().toLowerCase(Locale.ROOT);
                };
    }
}
