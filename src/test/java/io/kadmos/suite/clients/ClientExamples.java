package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;

import io.kadmos.testing.ManualPage;

/** The programs of each {@link ManualPage}. */
final class ClientExamples {

    /** The name of each program, and the heading under which it is printed. */
    static final Map<String, String> HEADINGS = Map.of("Basics", "Reading and writing", "Counter", "Updating a value",
            "Transfer", "Changing several keys", "Report", "Electing a leader", "Config", "Mirroring a prefix",
            "Register", "Registering a service", "Discover", "Discovering services", "Leader",
            "Publishing the leader's address", "Worker", "Work queue", "Follow", "Following a configuration");

    private static final int MAX_LINES = 15;
    private static final Map<String, Integer> OTHER_MAX_LINES = Map.of("Discover", 5, "Worker", 17);

    /** What the JDK's HTTP client does differently on Java 17. */
    private static final String UPLOADS = """
            KadmosClient kadmos = KadmosClient.fromEnvironment();
            String otherVersion = kadmos.put("uploads/other", "");
            java.io.InputStream closed = java.io.InputStream.nullInputStream();
            closed.close();
            for (KadmosClient.Source source : List.<KadmosClient.Source>of(
                    () -> new java.io.SequenceInputStream(new java.io.ByteArrayInputStream(new byte[99999]), closed),
                    () -> new java.io.ByteArrayInputStream(new byte[3 << 20]))) {
                try {
                    kadmos.upload("uploads/k", source, WriteOption.ifMatch(otherVersion));
                } catch (KadmosException e) {
                    System.out.println(e.status() + " " + e.isOutcomeUnknown());
                }
            }
            try {
                kadmos.upload("k", () -> new java.io.ByteArrayInputStream(new byte[9]), WriteOption.ttl(Duration.ZERO));
            } catch (KadmosException e) {
                System.out.println(e.status() + " " + e.isOutcomeUnknown());
            }
            """;

    private ClientExamples() {}

    static void saveAll(InstalledClients clients) throws IOException {
        for (ClientLanguage language : ClientLanguage.values()) {
            for (String name : HEADINGS.keySet()) {
                assertThat(source(language, name).lines())
                        .hasSizeLessThanOrEqualTo(OTHER_MAX_LINES.getOrDefault(name, MAX_LINES));
                // A leader rightly gives up if no renewal succeeds in 5 s, as on a busy machine while a node restarts.
                // A service registers again, and its test waits for the TTL.
                clients.save(language, name,
                        source(language, name).replace("15", name.equals("Register") ? "4" : "60"));
            }
        }
        clients.save(ClientLanguage.JAVA, "Uploads", UPLOADS);
    }

    static String source(ClientLanguage language, String name) throws IOException {
        return ManualPage.examples(HEADINGS.getOrDefault(name, name), language.blockName(), 1).getFirst();
    }

    /** The output that a program shows in its comment lines. */
    static List<String> shownOutput(ClientLanguage language, String name) throws IOException {
        return source(language, name).lines().map(String::strip).filter(line -> line.matches("(//|#) .*"))
                .map(line -> line.replaceFirst("\\S+ ", "")).toList();
    }
}
