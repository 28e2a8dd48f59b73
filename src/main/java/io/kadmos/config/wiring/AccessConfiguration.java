package io.kadmos.config.wiring;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;

import io.kadmos.access.AccessTokens;
import io.kadmos.access.AuditLog;
import io.kadmos.access.Authenticator;
import io.kadmos.access.RateLimit;
import io.kadmos.access.Sessions;
import io.kadmos.access.issuer.Issuers;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.KeyringSource;
import io.kadmos.config.settings.ReloadTimer;
import io.kadmos.config.settings.ReloadableFile;
import io.kadmos.config.settings.SettingFiles;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeIdentity;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.access.BrowserRules;
import io.kadmos.http.access.BrowserRules.Authentication;
import io.kadmos.observability.AccessMeters;
import io.kadmos.observability.AuditOutput;
import io.kadmos.problem.Outcomes;
import io.kadmos.service.ClusterClock;
import io.kadmos.service.ClusterService;
import io.kadmos.service.limits.GatewaySettings;

/** Wires client authorization, and reloads the tokens and the cluster keyring when their files change. */
@Configuration(proxyBeanMethods = false)
class AccessConfiguration {

    private static final int MAX_FILE_BYTES = 1 << 20;

    @Bean
    ReloadTimer reloadTimer() {
        return new ReloadTimer();
    }

    @Bean
    BrowserRules browserRules(KadmosSettings settings, ServerProperties server) {
        Ssl tls = server.getSsl();
        boolean needsCertificates = tls != null && tls.isEnabled() && tls.getClientAuth() == Ssl.ClientAuth.NEED;
        Authentication authentication = switch (settings.http().auth().mode()) {
            case TOKEN -> Authentication.TOKENS;
            case NONE -> Authentication.NONE;
            case AUTO -> needsCertificates ? Authentication.NONE : Authentication.UNSET;
        };
        return new BrowserRules(settings.http().allowedOrigins(), settings.http().allowedHosts(), authentication);
    }

    @Bean
    RateLimit rateLimit(GatewaySettings gateway) {
        return new RateLimit(gateway.requestsPerSecond());
    }

    /** Starts watching after the node has started. A change made during startup is picked up then. */
    @Bean
    SmartInitializingSingleton keyringChanges(KeyringSource keyring, ReloadTimer timer, Node node,
            Function<Keyring, Sessions> sessions, Optional<Authenticator> authenticator) {
        return () -> keyring.follow(timer, changed -> {
            node.replaceKeyring(changed).join();
            authenticator.ifPresent(each -> each.replace(sessions.apply(changed)));
        });
    }

    @Bean
    Function<Keyring, Sessions> sessions(KadmosSettings settings, ClusterService cluster) {
        Supplier<String> id = SingletonSupplier.of(() -> cluster.status().clusterId()
                .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.NOT_JOINED)).hex())::obtain;
        return keyring -> new Sessions(settings.peer().insecure() ? List.of() : keyring.derive(Sessions.KEY_LABEL), id);
    }

    @Bean
    AuditLog auditLog(KadmosSettings settings, NodeIdentity identity, AccessMeters meters) {
        AuditLog.Level level = settings.audit().level();
        AuditLog log = new AuditLog(level, identity.nodeName(),
                level == AuditLog.Level.OFF ? _ -> {} : AuditOutput.open());
        meters.audit(log);
        return log;
    }

    @Bean
    @ConditionalOnProperty(name = "kadmos.http.auth.mode", havingValue = "token")
    Authenticator authenticator(KadmosSettings settings, ReloadTimer timer, AuthenticationParts parts,
            AccessMeters meters) {
        Path file = Path.of(Objects.requireNonNull(settings.http().auth().tokensFile(), "checked with the settings"));
        var tokens = ReloadableFile.read("kadmos.http.auth.tokens-file=" + file,
                () -> SettingFiles.text(file, MAX_FILE_BYTES), AccessTokens::parse, AccessTokens::warnings);
        var authenticator = new Authenticator(tokens.first(),
                new Issuers(new IssuerSources(settings.kubernetes(), parts.environment(), file)::of),
                parts.sessions().apply(parts.keyring().keyring()), new ClusterClock(parts.node()));
        meters.tokens(authenticator::nextExpiry, authenticator::failingIssuers, () -> tokens.error().isPresent(),
                () -> tokens.current().hash());
        timer.watch(tokens, authenticator::replace);
        return authenticator;
    }

    /** What the verification of JWTs takes from the node. */
    @Component
    record AuthenticationParts(Environment environment, Node node, KeyringSource keyring,
            Function<Keyring, Sessions> sessions) {}
}
