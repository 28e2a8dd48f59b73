package io.kadmos.config.startup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

import io.kadmos.config.settings.Setting;
import io.kadmos.config.settings.SettingException;

/**
 * Checks that the HTTP ports are usable by binding them briefly. Spring binds them last, long after the node has joined
 * its cluster, so this check runs before anything else. Spring still detects a port that another program takes in
 * between.
 */
final class ListeningAddresses {

    private static final int MAX_PORT = 0xffff;

    private ListeningAddresses() {}

    /** @throws SettingException with the setting and the reason */
    static void check(Environment environment) {
        Binder binder = Binder.get(environment);
        int http = port(binder, "server");
        int management = port(binder, "management.server");
        bundle(binder, "server");
        bundle(binder, "management.server");
        listen("server", address(binder, "server"), http);
        if (management != http) {
            listen("management.server", address(binder, "management.server"), management);
        }
    }

    /** A negative port switches the server off. */
    private static int port(Binder binder, String prefix) {
        int port = binder.bind(prefix + ".port", Integer.class).orElse(0);
        Setting.range(prefix + ".port", Math.max(port, -1), -1, MAX_PORT);
        return port;
    }

    private static @Nullable InetAddress address(Binder binder, String prefix) {
        return binder.bind(prefix + ".address", InetAddress.class).orElse(null);
    }

    private static void bundle(Binder binder, String prefix) {
        if (!binder.bind(prefix + ".ssl.enabled", Boolean.class).orElse(true)) {
            return;
        }
        binder.bind(prefix + ".ssl.bundle", String.class).ifBound(bundle -> {
            Set<String> names = new TreeSet<>();
            for (String kind : Set.of("pem", "jks")) {
                binder.bind("spring.ssl.bundle." + kind, Bindable.mapOf(String.class, Object.class))
                        .ifBound((Map<String, Object> bundles) -> names.addAll(bundles.keySet()));
            }
            if (!bundle.isEmpty() && !names.contains(bundle)) {
                throw Setting.refusal(prefix + ".ssl.bundle", bundle, "the name of a bundle under"
                        + " spring.ssl.bundle.pem or spring.ssl.bundle.jks; defined bundles: " + names);
            }
        });
    }

    private static void listen(String prefix, @Nullable InetAddress address, int port) {
        if (port <= 0) {
            return;
        }
        var wanted = address == null ? new InetSocketAddress(port) : new InetSocketAddress(address, port);
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(wanted);
        } catch (IOException e) {
            throw new SettingException("cannot listen on TCP port " + port
                    + (address == null ? "" : " of " + address.getHostAddress()) + ": " + e.getMessage() + " (" + prefix
                    + ".address, " + prefix + ".port)");
        }
    }
}
