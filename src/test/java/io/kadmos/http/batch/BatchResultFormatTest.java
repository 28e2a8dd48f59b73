package io.kadmos.http.batch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.http.problem.ProblemWriter;

final class BatchResultFormatTest {

    /** The servlet container handles this exception. Any other would be reported to the operator as a node failure. */
    @ParameterizedTest
    @ValueSource(ints = {10, 100_000})
    void reportsThatTheClientHasGone(int valueBytes) {
        JsonMapper json = new JsonMapper();
        BatchResultFormat format = new BatchResultFormat(json, new ProblemWriter(json));
        IOException gone = new IOException("Broken pipe");
        OutputStream connection = new OutputStream() {
            @Override
            public void write(int each) throws IOException {
                throw gone;
            }
        };
        SequencedMap<String, Object> reply = new LinkedHashMap<>();
        reply.put("value", new byte[valueBytes]);
        assertThatThrownBy(() -> format.write(1, new BatchOperation.Get(Key.of("k")), () -> reply, connection))
                .isSameAs(gone);
    }
}
