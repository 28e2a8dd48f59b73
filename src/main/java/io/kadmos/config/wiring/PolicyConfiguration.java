package io.kadmos.config.wiring;

import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import io.kadmos.access.Authenticator;
import io.kadmos.access.PrefixMistakes;
import io.kadmos.config.limits.HeapShares;
import io.kadmos.config.node.NodeScale;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.ReloadTimer;
import io.kadmos.config.settings.ReloadableFile;
import io.kadmos.config.settings.SettingFiles;
import io.kadmos.dht.node.Node;
import io.kadmos.observability.PrefixMeters;
import io.kadmos.service.document.AccessGate;
import io.kadmos.service.document.AccessInForce;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.CacheShare;
import io.kadmos.service.policy.HistoryGaps;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.policy.PolicyEnforcer;

/** Wires the prefix policies and the stored tokens, and reloads the policies file when it changes. */
@Configuration(proxyBeanMethods = false)
class PolicyConfiguration {

    private static final int MAX_FILE_BYTES = 1 << 20;

    @Bean
    CacheShare cacheShare(Admission admission, HeapShares shares) {
        return new CacheShare(admission, shares.clientBytes(), shares.streamedChunks());
    }

    @Bean
    PrefixMeters prefixMeters(MeterRegistry registry, Node node, PolicyEnforcer enforcer) {
        return new PrefixMeters(registry, node::usage, () -> enforcer.fileError().isPresent());
    }

    @Bean
    AccessInForce accessInForce(KadmosSettings settings, Node node, Optional<Authenticator> authenticator,
            PolicyEnforcer enforcer, PrefixMeters meters, HistoryGaps gaps) {
        return new AccessInForce(node.access(), authenticator, next -> {
            enforcer.replace(next, settings.storage().cacheReserve().fraction());
            gaps.policiesChanged(next);
            meters.track(next, enforcer::readsOf, enforcer::rejectionsOf);
        });
    }

    /** Runs after the node has started, and before the client port opens. */
    @Bean
    @SuppressWarnings("checkstyle:ParameterNumber") // it stands for a constructor
    SmartInitializingSingleton policyChanges(KadmosSettings settings, PolicyEnforcer enforcer, ReloadTimer timer,
            AccessInForce inForce, Optional<NodeScale> scale, HistoryGaps gaps, AccessGate gate) {
        var file = read(settings);
        file.ifPresent(policies -> enforcer.reportFileErrors(policies::error));
        return () -> {
            inForce.start(scale.orElse(NodeScale.DEFAULT).accessPoll());
            file.ifPresent(policies -> {
                inForce.replaceFile(policies.first());
                timer.watch(policies, inForce::replaceFile);
            });
            gaps.start(() -> {
                gate.refusal().ifPresent(problem -> {
                    throw problem;
                });
                gate.pass();
            });
        };
    }

    /** Reads the policies file; empty if there is none. */
    static Optional<ReloadableFile<String, Policies>> read(KadmosSettings settings) {
        return Optional.ofNullable(settings.policies().file()).filter(file -> !file.isBlank())
                .map(file -> ReloadableFile.read("kadmos.policies.file=" + file,
                        () -> SettingFiles.text(Path.of(file), MAX_FILE_BYTES), Policies::parse,
                        parsed -> PrefixMistakes.quoting(parsed.all().stream().map(Policy::prefix).toList())));
    }
}
