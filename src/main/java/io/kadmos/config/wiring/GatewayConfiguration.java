package io.kadmos.config.wiring;

import java.util.List;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletContextInitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.filter.RequestContextFilter;

import io.kadmos.config.limits.ClientLimits;
import io.kadmos.config.limits.HeapShares;
import io.kadmos.config.node.NodeStorage;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.startup.WebServerSettings;
import io.kadmos.dht.node.Node;
import io.kadmos.format.KeyNames;
import io.kadmos.http.access.TokenAuthorization;
import io.kadmos.http.batch.BatchLimits;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.FrontEnd;
import io.kadmos.http.common.FrontEndRequests;
import io.kadmos.http.common.FrontEndServlet;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.ListingStreams;
import io.kadmos.http.common.RequestTracing;
import io.kadmos.http.common.Routes;
import io.kadmos.http.common.Spools;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.http.tomcat.RequestListener;
import io.kadmos.http.tomcat.ShutdownDelay;
import io.kadmos.http.watch.SubscriberQuota;
import io.kadmos.http.watch.Watches;
import io.kadmos.observability.BackupMeters;
import io.kadmos.observability.ClientMeters;
import io.kadmos.observability.EndedRequest;
import io.kadmos.observability.NodeMeters;
import io.kadmos.observability.RequestLines;
import io.kadmos.observability.RequestTimers;
import io.kadmos.service.ClusterClock;
import io.kadmos.service.ClusterService;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.backup.BackupFormat;
import io.kadmos.service.backup.Backups;
import io.kadmos.service.document.AccessEditor;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.ChunkBudget;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.ValueLimit;
import io.kadmos.service.lock.LockTickets;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.NodeCalls;

/** Wires the parts of the gateway that need the node and its settings. */
@Configuration(proxyBeanMethods = false)
class GatewayConfiguration {

    /** Checks the web server settings before any bean creates files that a failed startup would leave behind. */
    @Bean
    static BeanFactoryPostProcessor webServerSettings(Environment environment) {
        return _ -> WebServerSettings.check(environment);
    }

    @Bean
    ShutdownDelay shutdownDelay(KadmosSettings settings) {
        return new ShutdownDelay(settings.node().stopDelay());
    }

    @Bean
    @SuppressWarnings("checkstyle:ParameterNumber") // it stands for a constructor
    Backups backups(GatewaySettings settings, HeapShares shares, KeyOperations operations, LargeValues large,
            ClusterService cluster, PolicyEnforcer policies, AccessEditor access) {
        return new Backups(cluster, operations, large,
                new BackupFormat(new KeyNames(settings.maxKeyBytes()), settings.maxValueBytes()), policies,
                access, shares.backupValues());
    }

    @Bean
    InitializingBean backupGauges(BackupMeters meters, Backups backups) {
        return () -> meters.watch(backups::lastComplete, backups::lastConsistent);
    }

    @Bean
    RequestLines requestLines(KadmosSettings settings, Routes routes, Node node) {
        return new RequestLines(new RequestLines.Settings(settings.http().slowRequest(), settings.http().logKeys()),
                routes::keyOf, node::status);
    }

    @Bean
    RequestListener requestListener(RequestTimers timers, ClientMeters clients,
            ObjectProvider<RequestLines> provider) {
        // The web server needs this listener before the node exists.
        SingletonSupplier<RequestLines> lines = SingletonSupplier.of(provider::getObject);
        return (request, response, route, elapsed) -> {
            timers.responded(request, response, route, elapsed);
            EndedRequest ended = EndedRequest.of(request, response.getStatus(), route, elapsed);
            clients.ended(ended);
            lines.obtain().ended(ended);
        };
    }

    @Bean
    BatchLimits batchLimits(KadmosSettings settings) {
        return new BatchLimits(settings.http().maxBatchOperations(), settings.http().maxBatchBytes().toBytes());
    }

    @Bean
    LockTickets lockTickets(Node node, NodeCalls calls, GatewaySettings settings) {
        return new LockTickets(node, calls, new ClusterClock(node), settings.requestDeadline());
    }

    @Bean
    Watches follows(Node node) {
        return node::watch;
    }

    @Bean
    SubscriberQuota streamingSubscribers(KadmosSettings settings, ClientLimits limits, NodeMeters meters) {
        return followers("stream", limits.streams(), settings, meters);
    }

    @Bean
    SubscriberQuota waitingSubscribers(KadmosSettings settings, ClientLimits limits, NodeMeters meters) {
        return followers("wait", limits.waits(), settings, meters);
    }

    private static SubscriberQuota followers(String kind, int limit, KadmosSettings settings, NodeMeters meters) {
        SubscriberQuota followers = new SubscriberQuota(limit, settings.http().ofOneAddress(limit));
        meters.subscribers(kind, followers::count);
        return followers;
    }

    @Bean
    ListingStreams pages(KadmosSettings settings, KeyValueService service, Spools spools) {
        return new ListingStreams(settings.http().maxPageKeys(), service, spools);
    }

    @Bean
    LargeValues largeValues(Node node, NodeCalls calls, ValueLimit limit, HeapShares shares, NodeStorage storage) {
        return new LargeValues(node, calls, limit, new ChunkBudget(shares.streamedChunks()),
                () -> storage.disk().usage().freeBytes());
    }

    /** Disables Spring's per-thread request context: key requests do not need it, and the dispatcher sets its own. */
    @Bean
    FilterRegistrationBean<RequestContextFilter> noRequestContext() {
        var registration = new FilterRegistrationBean<>(new RequestContextFilter());
        registration.setEnabled(false);
        return registration;
    }

    @Bean
    KeyPath keyPath(GatewaySettings settings) {
        return new KeyPath(settings.maxKeyBytes());
    }

    @Bean
    BodyReader bodyReader(GatewaySettings settings, Admission admission) {
        return new BodyReader(settings.maxValueBytes(), admission);
    }

    @Bean
    FrontEndRequests frontEndRequests(ObjectProvider<RequestTracing> tracing, TokenAuthorization authorization,
            ProblemWriter problems) {
        return new FrontEndRequests(authorization::principal, tracing.getIfAvailable(() -> RequestTracing.PASSING),
                problems);
    }

    @Bean
    ServletContextInitializer frontEndServlets(List<FrontEnd> frontEnds, FrontEndRequests requests) {
        return context -> frontEnds.forEach(each -> {
            var registration = context.addServlet(each.paths().prefix(), new FrontEndServlet(each, requests));
            registration.addMapping(each.paths().prefix() + "*");
            registration.setAsyncSupported(true);
            registration.setLoadOnStartup(1);
        });
    }
}
