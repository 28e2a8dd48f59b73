package io.kadmos.http.tomcat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.web.server.ConditionalOnManagementPort;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

import io.kadmos.http.access.BrowserRules;
import io.kadmos.http.common.Routes;
import io.kadmos.http.problem.ProblemWriter;

/**
 * Configures Tomcat for the management port as {@link TomcatEdge} does for the other one. Spring Boot makes it, by its
 * name in the list of management configurations, in the context of that port only.
 */
@ConditionalOnManagementPort(ManagementPortType.DIFFERENT)
final class ManagementEdge implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {

    /** More path segments than any endpoint needs. Health allows fewer, because Spring fails on longer paths. */
    private static final int MAX_NAMES = 4;

    private final ProblemWriter problems;
    private final Routes routes;
    private final BrowserRules browsers;
    private final ShutdownDelay shutdownDelay;
    private final PathMappedEndpoints endpoints;
    private final ObjectProvider<HealthEndpointGroups> groups;

    ManagementEdge(ProblemWriter problems, Routes routes, BrowserRules browsers,
            ShutdownDelay shutdownDelay, PathMappedEndpoints endpoints, ObjectProvider<HealthEndpointGroups> groups) {
        this.problems = problems;
        this.routes = routes;
        this.browsers = browsers;
        this.shutdownDelay = shutdownDelay;
        this.endpoints = endpoints;
        this.groups = groups;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        factory.addEngineValves(new EdgeValve(problems, routes),
                new BrowserValve(browsers, routes, problems), new ManagementValve(paths(), problems));
        TomcatEdge.guard(factory, problems);
        shutdownDelay.customize(factory);
    }

    /** The list of endpoints, each of them, and the health of each group, with the most names below it. */
    private SortedMap<String, Integer> paths() {
        SortedMap<String, Integer> paths = new TreeMap<>();
        endpoints.getAllPaths().forEach(each -> paths.put(each, MAX_NAMES));
        paths.put(endpoints.getBasePath(), 0);
        String health = endpoints.getPath(EndpointId.of("health"));
        if (health != null) {
            paths.put(health, 1);
            groups.stream().flatMap(each -> each.getNames().stream())
                    .forEach(each -> paths.put(health + "/" + each, 1));
        }
        endpoints.stream().flatMap(each -> each.getAdditionalPaths(WebServerNamespace.MANAGEMENT).stream())
                .forEach(each -> paths.put(each.replaceAll("/+$", ""), 1));
        return paths;
    }
}
