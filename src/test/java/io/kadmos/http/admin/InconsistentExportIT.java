package io.kadmos.http.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;

import io.kadmos.dht.node.Node;
import io.kadmos.http.RunningGateway;

/** Exports from a node that gets no snapshot. */
final class InconsistentExportIT {

    private static final String END = "{\"keys\":1,\"consistent\":false}\n";

    @AutoClose
    private static RunningGateway node;

    private static final class WithoutSnapshots implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof Node real)) {
                return bean;
            }
            Node without = mock(Node.class, withSettings().stubOnly().defaultAnswer(delegatesTo(real)));
            doReturn(CompletableFuture.completedFuture(Optional.empty())).when(without).snapshot(any());
            return without;
        }
    }

    @BeforeAll
    static void start() {
        node = RunningGateway
                .startWith(context -> context.getBeanFactory().addBeanPostProcessor(new WithoutSnapshots()));
        node.put("/kv/a", "1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?partial"})
    void theTransferFailsAfterTheLastLineHasSaidWhy(String query) throws IOException {
        assertThatThrownBy(() -> node.get("/cluster/export" + query)).hasCauseInstanceOf(IOException.class);

        assertThat(node.raw(("GET /cluster/export" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII), Duration.ofMinutes(1))).contains(END);
    }

    @Test
    void anImportReportsWhatTheLastLineSays() {
        String backup = node.get("/cluster/export?reportConsistency&prefix=a").body();
        assertThat(backup).contains("\"prefix\":\"a\"").endsWith(END);

        assertThat(node.send("POST", "/cluster/import", backup).body()).endsWith(",\"consistent\":false}");
        assertThat(node.send("POST", "/cluster/import", backup.replace("MQ==", "Mg==")).body())
                .contains("keys-exist", "\"consistent\":false");
    }
}
