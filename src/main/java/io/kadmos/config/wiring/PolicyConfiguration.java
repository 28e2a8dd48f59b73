package io.kadmos.config.wiring;

import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import io.kadmos.access.PrefixMistakes;
import io.kadmos.config.limits.HeapShares;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.ReloadTimer;
import io.kadmos.config.settings.Reloaded;
import io.kadmos.config.settings.SettingFiles;
import io.kadmos.dht.node.Node;
import io.kadmos.observability.PrefixMeters;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.CacheShare;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.policy.PolicyEnforcer;

/** Wires the prefix policies, and reloads them when their file changes. */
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

    /** Runs before the client port opens. */
    @Bean
    SmartInitializingSingleton policyChanges(KadmosSettings settings, PolicyEnforcer enforcer, ReloadTimer timer,
            PrefixMeters meters) {
        var policies = read(settings).orElse(null);
        if (policies == null) {
            return () -> {};
        }
        enforcer.reportFileErrors(policies::error);
        double reserve = settings.storage().cacheReserve().fraction();
        Consumer<Policies> apply = next -> {
            enforcer.replace(next, reserve);
            meters.track(next, enforcer::readsOf, enforcer::rejectionsOf);
        };
        return () -> {
            apply.accept(policies.first());
            timer.watch(policies, apply);
        };
    }

    /** Reads the policies file; empty if there is none. */
    static Optional<Reloaded<String, Policies>> read(KadmosSettings settings) {
        return Optional.ofNullable(settings.policies().file()).filter(file -> !file.isBlank())
                .map(file -> Reloaded.read("kadmos.policies.file=" + file,
                        () -> SettingFiles.text(Path.of(file), MAX_FILE_BYTES), Policies::parse,
                        parsed -> PrefixMistakes.quoting(parsed.all().stream().map(Policy::prefix).toList())));
    }
}
