package io.kadmos.config;

import org.springframework.boot.actuate.autoconfigure.web.server.ConditionalOnManagementPort;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import io.kadmos.http.tomcat.ConnectionCustomizer;

/** Bounds the connections of both ports. */
final class ConnectionConfiguration {

    private ConnectionConfiguration() {}

    /** The port of clients. */
    @Configuration(proxyBeanMethods = false)
    static class Gateway {

        @Bean
        ConnectionCustomizer clientConnections(KadmosSettings settings, ClientLimits places) {
            return new ConnectionCustomizer(places.connections(), places.withStreams(), settings.http()::ofOneAddress);
        }
    }

    /**
     * The management port. Spring Boot imports this class into that port's context by name. It must not be a component,
     * or the component scan would apply it to the client port too.
     */
    @ConditionalOnManagementPort(ManagementPortType.DIFFERENT)
    static class Management {

        @Bean
        ConnectionCustomizer managementConnections(KadmosSettings settings, ClientLimits places) {
            return new ConnectionCustomizer(places.connections(), places.connections(), settings.http()::ofOneAddress);
        }
    }
}
