package io.kadmos.config.wiring;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.web.filter.RequestContextFilter;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.config.limits.ClientLimits;
import io.kadmos.config.limits.HeapShares;
import io.kadmos.config.node.NodeStorage;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.startup.WebServerSettings;
import io.kadmos.dht.node.Node;
import io.kadmos.http.Admission;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.LargeValues;
import io.kadmos.http.OperationListener;
import io.kadmos.http.Operations;
import io.kadmos.http.RequestTracing;
import io.kadmos.http.ValueLimit;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.backup.BackupFormat;
import io.kadmos.http.backup.Backups;
import io.kadmos.http.backup.RetryPolicy;
import io.kadmos.http.batch.BatchLimits;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.kv.KeyValueServlet;
import io.kadmos.http.kv.Spools;
import io.kadmos.http.listing.Folders;
import io.kadmos.http.listing.Listings;
import io.kadmos.http.listing.Pages;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.http.tomcat.ShutdownDelay;
import io.kadmos.http.watch.SubscriberQuota;
import io.kadmos.http.watch.Watches;
import io.kadmos.observability.NodeMeters;

/** Wires the parts of the gateway that need the node and its settings. */
@Configuration(proxyBeanMethods = false)
@Import(KeyHandlers.class)
class GatewayConfiguration {

    /** Checks the web server settings before any bean creates files that a failed startup would leave behind. */
    @Bean
    static BeanFactoryPostProcessor webServerSettings(Environment environment) {
        return _ -> WebServerSettings.check(environment);
    }

    @Bean
    Operations operations(Node node, GatewaySettings settings, OperationListener listener) {
        return new Operations(node, settings.requestDeadline(), listener);
    }

    @Bean
    ShutdownDelay shutdownDelay(KadmosSettings settings) {
        return new ShutdownDelay(settings.node().stopDelay());
    }

    @Bean
    Backups backups(GatewaySettings settings, HeapShares shares, Operations operations, LargeValues large,
            JsonMapper json) {
        return new Backups(operations, large, new BackupFormat(json, settings), new RetryPolicy(Backups.RETRY_TIMEOUT),
                shares.backupValues());
    }

    @Bean
    BatchLimits batchLimits(KadmosSettings settings) {
        return new BatchLimits(settings.http().maxBatchOperations(), settings.http().maxBatchBytes().toBytes());
    }

    @Bean
    Watches follows(Node node) {
        return node::watch;
    }

    @Bean
    SubscriberQuota streamingFollowers(KadmosSettings settings, ClientLimits limits, NodeMeters meters) {
        return followers("stream", limits.streams(), settings, meters);
    }

    @Bean
    SubscriberQuota waitingFollowers(KadmosSettings settings, ClientLimits limits, NodeMeters meters) {
        return followers("wait", limits.waits(), settings, meters);
    }

    private static SubscriberQuota followers(String kind, int limit, KadmosSettings settings, NodeMeters meters) {
        SubscriberQuota followers = new SubscriberQuota(limit, settings.http().ofOneAddress(limit));
        meters.subscribers(kind, followers::count);
        return followers;
    }

    @Bean
    Pages pages(KadmosSettings settings, KeyAccess access, Admission admission, Spools spools) {
        return new Pages(settings.http().maxPageKeys(), request -> access.of(request).readable(), admission, spools);
    }

    @Bean
    KeyHandlers.Handler listings(Pages pages, JsonMapper json) {
        return new Listings(pages, json);
    }

    @Bean
    KeyHandlers.Handler folders(Pages pages, GatewaySettings settings, Admission admission) {
        return new Folders(pages, settings, admission);
    }

    @Bean
    LargeValues largeValues(Node node, ValueLimit limit, HeapShares shares, NodeStorage storage) {
        return new LargeValues(node, limit, shares.streamedChunks(), () -> storage.disk().usage().freeBytes());
    }

    @Bean
    KeyHandlers.Permissions permissions(KeyAccess access) {
        return (request, method, key) -> access.of(request).require(method, key);
    }

    /** Disables Spring's per-thread request context: key requests do not need it, and the dispatcher sets its own. */
    @Bean
    FilterRegistrationBean<RequestContextFilter> noRequestContext() {
        var registration = new FilterRegistrationBean<>(new RequestContextFilter());
        registration.setEnabled(false);
        return registration;
    }

    @Bean
    ServletRegistrationBean<KeyValueServlet> keyValueServlet(GatewaySettings settings, Operations operations,
            ObjectProvider<RequestTracing> tracing, Admission admission, KeyHandlers handlers, ProblemWriter problems) {
        var servlet = new KeyValueServlet(settings, operations,
                tracing.getIfAvailable(() -> RequestTracing.PASSING), admission, handlers, problems);
        var registration = new ServletRegistrationBean<>(servlet, KeyPath.PREFIX + "*");
        registration.setLoadOnStartup(1);
        return registration;
    }
}
