package io.kadmos.http.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.IdPrefix;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;

final class DamagedKeysTest {

    @Test
    void readsKeys() {
        assertThat(parse("{\"keys\":[\"a\",\"b/ü\"]}")).isEqualTo(List.of(Key.of("a"), Key.of("b/ü")));
    }

    @Test
    void readsTheKeyOfAnIdempotencyRecordWhichNoPathNames() {
        Key idempotencyRecord = Key.idempotencyRecord("b", new IdPrefix(1, 0));
        assertThat(parse(new JsonMapper().writeValueAsString(Map.of("keys", List.of(idempotencyRecord.text())))))
                .isEqualTo(List.of(idempotencyRecord));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "[]", "null", "{\"keys\":[]}", "{\"keys\":\"a\"}", "{\"keys\":[1]}",
            "{\"keys\":["})
    void refusesWhatNamesNoKey(String body) {
        assertThatThrownBy(() -> parse(body)).isInstanceOf(Problem.class).hasMessageContaining("the body must be");
    }

    @Test
    void takesHalfACharacterForNoOtherKey() {
        assertThatThrownBy(() -> parse("{\"keys\":[\"\\ud800\"]}")).isInstanceOf(Problem.class)
                .hasMessageContaining("valid Unicode");
    }

    @Test
    void rejectsTooManyKeys() {
        assertThatThrownBy(() -> parse("{\"keys\":[" + "\"a\",".repeat(DamageController.MAX_KEYS) + "\"a\"]}"))
                .isInstanceOf(Problem.class);
    }

    private static List<Key> parse(String body) {
        return DamagedKeys.parse(new JsonMapper(), Bytes.wrap(body.getBytes(StandardCharsets.UTF_8)),
                new KeyNames(512));
    }
}
