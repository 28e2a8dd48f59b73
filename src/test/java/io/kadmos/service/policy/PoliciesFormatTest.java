package io.kadmos.service.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PoliciesFormatTest {

    @ParameterizedTest
    @ValueSource(strings = {"50GB", "50 GiB", "50Gi", "50g", "51200 MB", "50.0\u00a0GB", "53687091200"})
    void acceptsSizesAsPeopleWriteThem(String size) {
        assertThat(parse("{prefix: a/, quota: " + size + "}").all().getFirst().quotaBytes()).isEqualTo(50L << 30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"36h", "1.5 days", "1d12h", "1 day 720 min", "2160m", "PT36H"})
    void acceptsDurationsAsPeopleWriteThem(String time) {
        assertThat(parse("{prefix: a/, default-ttl: " + time + "}").all().getFirst().defaultTtl()).hasHours(36);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {prefix: a} | final slash
            {prefix: /kv/a/} | without a leading /kv/
            {prefix: /app/} | no policy can apply to a key such as /app/a, even with the prefix app/
            {prefix: a/../} | segment
            {prefix: z/b/} | overlaps z/ in line 2
            {quota: 1GB} | prefix is missing
            {prefix: a/, cachesize: 1GB} | unknown member "cachesize"
            {prefix: a/, cache-size: 50} | invalid value "50" for cache-size
            {prefix: a/, quota: 1.000MB} | invalid value "1.000MB" for quota
            {prefix: a/, quota: } | invalid value "" for quota
            {prefix: a/, default-ttl: 90} | with a unit
            {prefix: a/, default-ttl: 6M} | with a unit
            {prefix: a/, default-ttl: 6 months} | with a unit
            {prefix: a/, write-once: } | true, false
            {prefix: a/, write-once: {except: [b/*]}} | after its last slash
            {prefix: a/, cache-size: 1GB, quota: 1GB} | only with default-ttl
            {prefix: a/, history: {prefix: a/old/, keep: 1d}} | overlaps a/
            {prefix: a/, history: {prefix: b/}} | keep is missing
            {prefix: a/, quota: 1GB, history: {prefix: b/, keep: 1d}} | cannot be combined
            """)
    void aMistakeNamesItsLineAndCause(String policy, String cause) {
        assertThatThrownBy(() -> parse(policy)).hasMessageStartingWith("line 3: ").hasMessageContaining(cause);
    }

    @Test
    void theHashDependsOnlyOnTheMeaning() {
        assertThat(parse("{prefix: a/, quota: 1GB}").hash())
                .isEqualTo(Policies.parse("policies: [{quota: 1024Mi, prefix: a/}, {prefix: z/}]").hash())
                .isNotEqualTo(parse("{prefix: a/, cache-size: 1GB}").hash());
        assertThat(Policies.parse("policies: []").hash()).isZero();
    }

    private static Policies parse(String policy) {
        return Policies.parse("policies:\r\n  - prefix: z/\r\n  - " + policy + "\r\n");
    }
}
