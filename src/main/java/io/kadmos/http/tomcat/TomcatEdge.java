package io.kadmos.http.tomcat;

import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.stereotype.Component;

import io.kadmos.access.RateLimit;
import io.kadmos.http.access.BrowserRules;
import io.kadmos.http.access.TokenAuthorization;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.Routes;
import io.kadmos.http.problem.ProblemWriter;

/**
 * Configures Tomcat for the gateway: no path rewriting, because the key is the raw path; time limits for slow clients;
 * and no server details in responses.
 */
@Component
final class TomcatEdge implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {

    /** Bounds the wait for each part of a body; {@link BodyReader} also requires a minimum rate. */
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(30);
    /** Not allowed in a URI, but unambiguous; some clients send them. */
    private static final String RELAXED = "\"<>[\\]^`{|}";

    private final ProblemWriter problems;
    private final Routes routes;
    private final RequestLog requests;
    private final BrowserRules browsers;
    private final RateLimit limit;
    private final TokenAuthorization authorization;

    TomcatEdge(ProblemWriter problems, Routes routes, RequestLog requests, BrowserRules browsers,
            RateLimit limit, TokenAuthorization authorization) {
        this.problems = problems;
        this.routes = routes;
        this.requests = requests;
        this.browsers = browsers;
        this.limit = limit;
        this.authorization = authorization;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        factory.addEngineValves(requests, new EdgeValve(problems, routes), new BrowserValve(browsers, routes, problems),
                new AccessValve(limit, authorization, browsers, problems));
        factory.addConnectorCustomizers(TomcatEdge::leavePathsAlone);
        guard(factory, problems);
    }

    /** What holds for the management port as well. */
    static void guard(TomcatServletWebServerFactory factory, ProblemWriter problems) {
        factory.setProtocol(ClientProtocol.class.getName());
        factory.addConnectorCustomizers(
                connector -> ((ClientProtocol) connector.getProtocolHandler()).setProblemWriter(problems),
                TomcatEdge::limitTimes);
        factory.addContextCustomizers(TomcatEdge::reportNothing);
    }

    private static void leavePathsAlone(Connector connector) {
        connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        connector.setAllowBackslash(true);
        AbstractHttp11Protocol<?> http = (AbstractHttp11Protocol<?>) connector.getProtocolHandler();
        http.setRelaxedPathChars(RELAXED + Objects.requireNonNullElse(http.getRelaxedPathChars(), ""));
        http.setRelaxedQueryChars(RELAXED + Objects.requireNonNullElse(http.getRelaxedQueryChars(), ""));
    }

    /** The other limits are in {@code server.tomcat}, with defaults in {@code application.yml}. */
    private static void limitTimes(Connector connector) {
        connector.setMaxCookieCount(-1); // cookies are never read, and the total header size is limited
        AbstractHttp11Protocol<?> http = (AbstractHttp11Protocol<?>) connector.getProtocolHandler();
        http.setDisableUploadTimeout(false);
        http.setConnectionUploadTimeout((int) BODY_TIMEOUT.toMillis());
        http.setContinueResponseTiming("onRead"); // not before the limits were checked
    }

    /** {@link EdgeValve} reports errors; the reports of Tomcat, of which Spring Boot adds one, would be HTML. */
    private static void reportNothing(Context context) {
        StandardHost host = (StandardHost) context.getParent();
        host.setErrorReportValveClass("");
        Stream.of(host.getPipeline().getValves()).filter(ErrorReportValve.class::isInstance)
                .forEach(host.getPipeline()::removeValve);
    }
}
