package io.kadmos.config.wiring;

import java.nio.file.Path;
import java.util.Objects;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import io.kadmos.access.AccessTokens;
import io.kadmos.access.Authenticator;
import io.kadmos.access.RateLimit;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.KeyringSource;
import io.kadmos.config.settings.ReloadTimer;
import io.kadmos.config.settings.Reloaded;
import io.kadmos.config.settings.SettingFiles;
import io.kadmos.dht.node.Node;
import io.kadmos.http.access.BrowserRules;
import io.kadmos.http.access.BrowserRules.Authentication;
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
    BrowserRules browserRules(KadmosSettings settings) {
        boolean hasTokens = settings.http().auth().mode() == KadmosSettings.Auth.Mode.TOKEN;
        return new BrowserRules(settings.http().allowedOrigins(), settings.http().allowedHosts(),
                hasTokens ? Authentication.TOKENS : Authentication.NONE);
    }

    @Bean
    RateLimit rateLimit(GatewaySettings gateway) {
        return new RateLimit(gateway.requestsPerSecond());
    }

    /** Starts watching after the node has started. A change made during startup is picked up then. */
    @Bean
    SmartInitializingSingleton keyringChanges(KeyringSource keyring, ReloadTimer timer, Node node) {
        return () -> keyring.follow(timer, changed -> node.replaceKeyring(changed).join());
    }

    @Bean
    @ConditionalOnProperty(name = "kadmos.http.auth.mode", havingValue = "token")
    Authenticator authenticator(KadmosSettings settings, ReloadTimer timer) {
        Path file = Path.of(Objects.requireNonNull(settings.http().auth().tokensFile(), "checked with the settings"));
        var tokens = Reloaded.read("kadmos.http.auth.tokens-file=" + file,
                () -> SettingFiles.text(file, MAX_FILE_BYTES), AccessTokens::parse);
        var authenticator = new Authenticator(tokens.first());
        timer.watch(tokens, authenticator::replace);
        return authenticator;
    }
}
