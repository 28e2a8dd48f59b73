package io.kadmos.http.tomcat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.AbstractProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Logs where the node listens for HTTP, once for the gateway and once for the management port. */
@Component
final class ListeningLog {

    private static final Logger LOG = LoggerFactory.getLogger(ListeningLog.class);

    @EventListener
    void listening(WebServerInitializedEvent event) {
        if (event.getWebServer() instanceof TomcatWebServer server) {
            Connector connector = server.getTomcat().getConnector();
            boolean isManagement = "management".equals(event.getApplicationContext().getServerNamespace());
            LOG.info("{} on {}://{}", isManagement ? "management" : "HTTP", connector.getScheme(),
                    address(connector, server.getPort()));
        }
    }

    /** As text that a URL takes; the address of all interfaces if there is no other. */
    private static String address(Connector connector, int port) {
        InetAddress bound = ((AbstractProtocol<?>) connector.getProtocolHandler()).getAddress();
        String host = bound == null ? new InetSocketAddress(0).getAddress().getHostAddress() : bound.getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
