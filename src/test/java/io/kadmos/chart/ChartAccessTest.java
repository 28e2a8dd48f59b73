package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kubernetes.client.openapi.models.V1Ingress;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1NetworkPolicyIngressRule;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Tests which pods may connect to the chart's nodes, and which secrets the nodes receive. */
@NullUnmarked // Any field of an API object may be null; a test that dereferences a missing field fails.
@Tag("long")
final class ChartAccessTest {

    private static final Map<String, ?> DEFAULTS = Map.of();
    private static final Map<String, ?> WITHOUT_JOB = Map.of("secretsJob.enabled", false);

    @Test
    void admitsDatagramsOnlyFromItsOwnPods() throws IOException {
        RenderedChart chart = RenderedChart.of(DEFAULTS);
        List<V1NetworkPolicyIngressRule> rules = chart.one(V1NetworkPolicy.class, "kadmos").getSpec().getIngress();
        V1NetworkPolicyIngressRule peers = rule(rules, "peer");
        assertThat(peers.getPorts().getFirst().getProtocol()).isEqualTo("UDP");
        assertThat(peers.getFrom()).singleElement().satisfies(from -> assertThat(from.getPodSelector().getMatchLabels())
                .isEqualTo(chart.statefulSet().getSpec().getSelector().getMatchLabels()));
        assertThat(rule(rules, "http").getFrom()).isNullOrEmpty();
    }

    @Test
    void admitsOnlyLabelledClientsWhenConfigured() throws IOException {
        var rules = RenderedChart.ofFile("everything.yaml").one(V1NetworkPolicy.class, "store").getSpec().getIngress();
        assertThat(rule(rules, "http").getFrom()).singleElement().satisfies(from -> assertThat(
                from.getPodSelector().getMatchLabels()).containsExactly(Map.entry("store-client", "true")));
        assertThat(rules.getLast().getFrom().getFirst().getIpBlock().getCidr()).isEqualTo("192.0.2.0/24");
    }

    /** The proxies of Istio's ambient mode and of Linkerd reach every TCP port, so they must not undo a restriction. */
    @Test
    void admitsMeshesOnlyIfAllPodsMayConnect() throws IOException {
        assertThat(policy(DEFAULTS)).contains("15008", "4143", "169.254.7.127/32");
        assertThat(policy(Map.of("networkPolicy.allowExternal", false))).doesNotContain("15008", "4143");
        assertThat(policy(Map.of("networkPolicy.managementFrom[0].ipBlock.cidr", "192.0.2.0/24")))
                .doesNotContain("15008", "4143");
    }

    private static String policy(Map<String, ?> values) throws IOException {
        return RenderedChart.of(values).one(V1NetworkPolicy.class, "kadmos").toString();
    }

    @Test
    void generatesATokenOfWhichPodsKnowTheHash() throws IOException, NoSuchAlgorithmException {
        RenderedChart chart = RenderedChart.of(WITHOUT_JOB);
        byte[] token = secret(chart, "kadmos-admin-token").getData().get("token");
        String tokens = Objects.requireNonNull(secret(chart, "kadmos-tokens").getStringData()).get("tokens.yaml");
        String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token));
        assertThat(token).hasSizeGreaterThanOrEqualTo(32);
        Map<String, List<Map<String, Object>>> file = new Yaml().load(tokens);
        assertThat(file.get("tokens")).singleElement().satisfies(each -> assertThat(each).containsEntry("sha256", hash)
                .containsEntry("rules", List.of(Map.of("prefix", "", "allow",
                        List.of("read", "write", "delete", "admin")))));
        assertThat(tokens).doesNotContain(new String(token, StandardCharsets.US_ASCII));
        assertThat(chart.node().getEnv().toString()).doesNotContain(new String(token, StandardCharsets.US_ASCII));
        assertThat(mounted(chart)).containsExactly("kadmos-peer", "kadmos-tokens");
        assertThat(chart.setting("KADMOS_HTTP_AUTH_TOKENSFILE")).isEqualTo("/etc/kadmos/tokens/tokens.yaml");
    }

    @Test
    void addsTheTokensOfItsValues() throws IOException {
        RenderedChart chart = RenderedChart
                .render(RenderedChart.commandWith("everything.yaml").set("rbac.create", false));
        String tokens = secret(chart, "store-tokens").getStringData().get("tokens.yaml");
        Map<String, List<Map<String, Object>>> file = new Yaml().load(tokens);
        assertThat(file.get("tokens")).extracting(each -> each.get("name")).containsExactly("admin", "scheduled-backup",
                "web");
    }

    @Test
    void generatesAKeyringThatAnUninstallLeavesThere() throws IOException {
        V1Secret peer = secret(RenderedChart.of(WITHOUT_JOB), "kadmos-peer");
        assertThat(peer.getData()).containsOnlyKeys("main.key", "primary");
        assertThat(peer.getData().get("main.key")).hasSizeGreaterThanOrEqualTo(32);
        assertThat(new String(peer.getData().get("primary"), StandardCharsets.US_ASCII)).isEqualTo("main");
        assertThat(RenderedChart.metadata(peer).getAnnotations()).containsEntry("helm.sh/resource-policy", "keep");
    }

    @Test
    void generatesNothingWhereSecretsExist() throws IOException {
        RenderedChart chart = RenderedChart.ofFile("existing-secrets.yaml");
        assertThat(chart.all(V1Secret.class)).isEmpty();
        assertThat(mounted(chart)).containsExactly("our-keyring", "our-tokens", "our-certificate");
        assertThat(chart.setting("SPRING_SSL_BUNDLE_PEM_WEB_KEYSTORE_CERTIFICATE"))
                .isEqualTo("file:/etc/kadmos/tls/tls.crt");
    }

    @Test
    void omitsSecretsOnlyWhenConfigured() throws IOException {
        RenderedChart chart = RenderedChart.ofFile("bare.yaml");
        assertThat(chart.setting("KADMOS_PEER_INSECURE")).isEqualTo("true");
        assertThat(chart.setting("KADMOS_HTTP_AUTH_MODE")).isEqualTo("none");
        assertThat(mounted(chart)).isEmpty();
    }

    @Test
    void routesRequestsFromOutside() throws IOException {
        RenderedChart chart = RenderedChart.ofFile("everything.yaml");
        var path = chart.one(V1Ingress.class, "store").getSpec().getRules().getFirst().getHttp().getPaths().getFirst();
        assertThat(path.getBackend().getService().getName()).isEqualTo("store");
        assertThat(chart.custom("HTTPRoute").toString()).contains("parentRefs=[{name=public, namespace=gateways}]",
                "backendRefs=[{name=store, port=443}]");
    }

    @Test
    void givesTraefikTheNameAndTheAuthorityOfTheNodesOnRequest() throws IOException {
        String annotation = "traefik.ingress.kubernetes.io/service.serverstransport";
        RenderedChart chart = RenderedChart
                .render(RenderedChart.commandWith("everything.yaml").set("ingress.traefikTransport.enabled", true));
        assertThat(chart.custom("ServersTransport")).extracting("metadata.name", "spec").containsExactly("store",
                Map.of("serverName", "store.prod.svc", "rootCAsSecrets", List.of("web-certificate")));
        assertThat(chart.one(V1Service.class, "store").getMetadata().getAnnotations()).containsEntry(annotation,
                "prod-store@kubernetescrd");
        assertThat(RenderedChart.ofFile("everything.yaml").one(V1Service.class, "store").getMetadata().getAnnotations())
                .as("Traefik's own default transport may be in use").doesNotContainKey(annotation);
    }

    @Test
    void theFieldsOfTheUserReplaceThoseOfTraefiksTransport() throws IOException {
        RenderedChart chart = RenderedChart.render(RenderedChart.commandWith("everything.yaml")
                .set("ingress.traefikTransport.enabled", true).set("ingress.traefikTransport.spec.serverName", "kv")
                .set("ingress.traefikTransport.spec.rootCAs[0].configMap", "ca"));
        assertThat(chart.custom("ServersTransport")).containsEntry("spec",
                Map.of("serverName", "kv", "rootCAs", List.of(Map.of("configMap", "ca"))));
    }

    @Test
    void theRouteHasTimeoutsOnlyOnRequest() throws IOException {
        assertThat(RenderedChart.ofFile("everything.yaml").custom("HTTPRoute").toString()).doesNotContain("timeouts");
        assertThat(RenderedChart
                .render(RenderedChart.commandWith("everything.yaml").set("httpRoute.timeouts.request", "0s"))
                .custom("HTTPRoute").toString()).contains("port=443}], timeouts={request=0s}}]");
    }

    @Test
    void declaresThatTheBackendUsesHttps() throws IOException {
        RenderedChart chart = RenderedChart.render(RenderedChart.commandWith("everything.yaml")
                .set("httpRoute.backendTLSPolicy.validation.hostname", "kv.example"));
        assertThat(chart.one(V1Service.class, "store").getSpec().getPorts().getFirst().getAppProtocol())
                .isEqualTo("https");
        assertThat(chart.one(V1Ingress.class, "store").getMetadata().getAnnotations())
                .containsEntry("nginx.ingress.kubernetes.io/backend-protocol", "HTTPS");
        assertThat(chart.custom("BackendTLSPolicy").toString()).contains("kind=Service, name=store",
                "kind=Secret, name=web-certificate", "hostname=kv.example");
        assertThat(RenderedChart.of(Map.of("expose.withoutTls", true, "ingress.enabled", true)).objects().toString())
                .doesNotContainIgnoringCase("https");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ingress.enabled=true                                                       | expose.withoutTls
            ingress.enabled=true tls.enabled=true tls.existingSecret=a                 | expose.withoutTls
            ingress.enabled=true ingress.tlsSecret=a auth.enabled=false                | expose.withoutTokens
            httpRoute.enabled=true httpRoute.parentRefs[0].name=a auth.enabled=false   | expose.withoutTokens
            service.type=LoadBalancer                                                  | expose.withoutTls
            service.type=LoadBalancer expose.withoutTls=true auth.enabled=false        | expose.withoutTokens
            service.type=NodePort                                                      | expose.withoutTls
            service.type=NodePort expose.withoutTls=true auth.enabled=false            | expose.withoutTokens
            """)
    void publishesAnUnprotectedApiOnlyIfAValueAllowsIt(String values, String consent) throws IOException {
        assertThatThrownBy(() -> render(values)).hasMessageContaining(consent);
        assertThat(render(values + " " + consent + "=true").names()).contains("Service kadmos");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ingress.enabled=true ingress.tlsSecret=a",
            "httpRoute.enabled=true httpRoute.parentRefs[0].name=a",
            "service.type=LoadBalancer tls.enabled=true tls.existingSecret=a",
            "service.type=NodePort tls.enabled=true tls.existingSecret=a tls.clientAuth=need auth.enabled=false"})
    void publishesAProtectedApi(String values) throws IOException {
        assertThat(render(values).names()).contains("Service kadmos");
    }

    @Test
    void anIngressServesClearTextOnlyIfAValueAllowsIt() throws IOException {
        String values = "ingress.enabled=true ingress.tlsSecret=a";
        Map<String, String> onlyTls = Map.of("traefik.ingress.kubernetes.io/router.tls", "true",
                "kubernetes.io/ingress.allow-http", "false");
        assertThat(render(values).one(V1Ingress.class, "kadmos").getMetadata().getAnnotations())
                .containsAllEntriesOf(onlyTls);
        assertThat(render(values + " expose.withoutTls=true").one(V1Ingress.class, "kadmos").getMetadata()
                .getAnnotations().keySet()).doesNotContainAnyElementsOf(onlyTls.keySet());
    }

    @Test
    void aLoadBalancerWithClientCertificatesNeedsNoTokensAndIsProbedWithTcp() throws IOException {
        assertThat(render("service.type=LoadBalancer tls.enabled=true tls.existingSecret=a tls.clientAuth=need"
                + " auth.enabled=false").one(V1Service.class, "kadmos").getMetadata().getAnnotations())
                .containsEntry("service.beta.kubernetes.io/port_8080_health-probe_protocol", "tcp");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ghcr.io/owner/kadmos", "localhost:5000/owner/kadmos", "owner/kadmos"})
    void aRegistryReplacesTheRegistryOfTheRepository(String repository) throws IOException {
        assertThat(render("global.imageRegistry=mirror.example image.repository=" + repository).node().getImage())
                .startsWith("mirror.example/owner/kadmos:");
    }

    private static RenderedChart render(String values) throws IOException {
        return RenderedChart.of(Stream.of(values.split(" ")).map(each -> each.split("=", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1])));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nginx.ingress.kubernetes.io/proxy-next-upstream", "nginx.org/proxy-next-upstream"})
    void turnsOffTheRetriesOfNginxUnlessTheUserSetsThem(String name) throws IOException {
        assertThat(RenderedChart.of(Map.of("expose.withoutTls", true, "ingress.enabled", true))
                .one(V1Ingress.class, "kadmos").getMetadata()
                .getAnnotations()).containsEntry(name, "off");
        assertThat(RenderedChart.of(Map.of("expose.withoutTls", true, "ingress.enabled", true,
                "ingress.annotations." + name.replace(".", "\\."),
                "error")).one(V1Ingress.class, "kadmos").getMetadata().getAnnotations()).containsEntry(name, "error");
    }

    @Test
    void requestsACertificateForTheServiceAndMountsIt() throws IOException {
        RenderedChart chart = RenderedChart.of(Map.of("tls.enabled", true, "tls.certManager.enabled", true,
                "tls.certManager.issuerRef.name", "ca", "tls.certManager.dnsNames[0]", "kv.example"));
        assertThat(chart.custom("Certificate").toString()).contains("secretName=kadmos-tls", "issuerRef={name=ca}",
                "dnsNames=[kadmos, kadmos.prod, kadmos.prod.svc, localhost, kv.example]");
        assertThat(mounted(chart)).contains("kadmos-tls");
    }

    private static V1NetworkPolicyIngressRule rule(List<V1NetworkPolicyIngressRule> rules, String port) {
        return rules.stream().filter(rule -> rule.getPorts() != null && rule.getPorts().stream()
                .anyMatch(each -> port.equals(each.getPort().toString()))).findFirst().orElseThrow();
    }

    private static V1Secret secret(RenderedChart chart, String name) {
        return chart.one(V1Secret.class, name);
    }

    private static List<String> mounted(RenderedChart chart) {
        return chart.nodePod().getVolumes().stream().map(V1Volume::getSecret).filter(Objects::nonNull)
                .map(secret -> secret.getSecretName()).toList();
    }
}
