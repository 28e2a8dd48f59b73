package io.kadmos.config.startup;

import java.util.List;
import java.util.Locale;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

import io.kadmos.config.settings.SettingException;
import io.kadmos.config.settings.SettingWarnings;

/**
 * Overrides the settings of Spring Boot that would break the API or bypass its access checks, and warns about each.
 * Runs after the log is set up and before Spring Boot reads {@code spring.main}.
 */
final class FixedSettings implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final String PATHS = "the paths of Kadmos must begin at the root; use a reverse proxy for a prefix";
    private static final List<Fixed> FIXED = List.of(
            new Fixed("server.forward-headers-strategy", List.of("none", "native"),
                    "it must be none or native, so that no header can change a path after its token was checked"),
            new Fixed("server.http2.enabled", List.of("false"),
                    "the connection limits apply to HTTP/1.x only; use a reverse proxy for HTTP/2"),
            new Fixed("spring.mvc.hiddenmethod.filter.enabled", List.of("false"),
                    "a body must not change the method after its token was checked"),
            new Fixed("spring.mvc.formcontent.filter.enabled", List.of("false"), "the body of a PUT is a value"),
            new Fixed("server.servlet.context-path", List.of("", "/"), PATHS),
            new Fixed("spring.mvc.servlet.path", List.of("/", ""), PATHS),
            new Fixed("server.tomcat.uri-encoding", List.of("UTF-8"), "keys are UTF-8"),
            new Fixed("spring.main.lazy-initialization", List.of("false"), "the node must start before any request"));
    private static final String APPLICATION_TYPE = "spring.main.web-application-type";

    /** A setting and its accepted values, the first of which replaces any other value. */
    private record Fixed(String name, List<String> values, String reason) {}

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        ConfigurableEnvironment environment = event.getEnvironment();
        for (Fixed each : FIXED) {
            String value = environment.getProperty(each.name());
            if (value != null && each.values().stream().noneMatch(value.strip()::equalsIgnoreCase)) {
                SettingWarnings.replace(environment, each.name(), each.values().getFirst(), each.reason());
            }
        }
        // Overriding this one would open a port that the operator wanted closed.
        String type = environment.getProperty(APPLICATION_TYPE, "servlet");
        if (!List.of("servlet", "").contains(type.strip().toLowerCase(Locale.ROOT))) {
            throw new SettingException("invalid value \"" + type + "\" for " + APPLICATION_TYPE
                    + ": must be servlet; to run without the client port, set server.port=-1");
        }
    }

    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER + 2;
    }
}
