package io.kadmos;

import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/**
 * Lists the classes from which Spring creates beans. A component scan would parse hundreds of class files at every
 * startup, even with an AOT cache. {@code ComponentsTest} compares the list with the result of a scan.
 */
public final class Components {

    /** Names instead of class literals, because most of these classes are package-private. */
    private static final String NAMES = """
            config.wiring.AccessConfiguration
            config.wiring.AccessConfiguration$AuthenticationParts
            config.wiring.ConnectionConfiguration$Gateway
            config.wiring.GatewayConfiguration
            config.wiring.KubernetesConfiguration
            config.wiring.NodeConfiguration
            config.wiring.PolicyConfiguration
            config.wiring.SpoolConfiguration
            config.wiring.TracingConfiguration
            http.DocumentController
            http.access.AuthController
            http.access.TokenAuthorization
            http.admin.BackupController
            http.admin.ClusterController
            http.admin.ClusterRequests
            http.admin.DamageController
            http.admin.FilesController
            http.admin.IntrospectionController
            http.admin.RecentStatus
            http.admin.RecoveryController
            http.admin.UsageController
            http.batch.BatchOperationParser
            http.batch.BatchOperationReader$Parts
            http.batch.BatchResultFormat
            http.batch.Batches
            http.common.Routes
            http.events.EventController
            http.kv.KeyValueFrontEnd
            http.kv.KeyWrites
            http.kv.Locks
            http.listing.Listings
            http.problem.ProblemAdvice
            http.problem.ProblemWriter
            http.tomcat.ListeningLog
            http.tomcat.RequestLog
            http.tomcat.TomcatEdge
            http.watch.KeyStream$Parts
            http.watch.LongPolls
            http.watch.Messages
            http.watch.Streams
            http.webdav.DavFrontEnd
            http.webdav.Folders
            service.ClusterService
            service.CopyService
            service.FolderService
            service.KeyValueService
            service.LockService
            service.policy.PolicyEnforcer
            service.store.KeyOperations
            service.store.NodeCalls
            observability.AccessMeters
            observability.LoopHealthIndicator
            observability.NodeGauges
            observability.NodeHealthIndicator
            observability.NodeMeters
            observability.ReadinessWatch
            observability.RequestTimers
            console.ConsoleHeaders
            console.ConsolePages
            """;

    private Components() {}

    /** The sources of a node's Spring application. */
    public static Class<?>[] all() {
        return Stream.concat(Stream.of(Kadmos.class), NAMES.lines().map(Components::load)).toArray(Class<?>[]::new);
    }

    private static Class<?> load(String name) {
        return ClassUtils.resolveClassName("io.kadmos." + name, Components.class.getClassLoader());
    }
}
