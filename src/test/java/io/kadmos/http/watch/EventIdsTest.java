package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.ResumePoint;

final class EventIdsTest {

    private static final ResumeToken TOKENS = new ResumeToken(Id.parse("973685d6bcc604da95c97dff96ad2031f74c63f0"));
    private static final String PLAIN = "1-01a212345431b5b8";
    private static final long POSITION = ResumeToken.parse(PLAIN);

    private final EventIds ids = new EventIds(TOKENS, 7, () -> true);

    private static ResumePoint after(String key) {
        return new ResumePoint(POSITION, KeyRange.justAfter(Key.of(key)), POSITION + 1);
    }

    /** Nodes of the next version resume the IDs of this one. */
    @Test
    void formOfTheProgressNeverChanges() {
        assertThat(ids.of(after("ab"), null)).isEqualTo(PLAIN + ".01a212345431b5b900000007YWIA");
        assertThat(ids.of(ResumePoint.at(POSITION), null)).isEqualTo(PLAIN);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 509, 510, 511, 512})
    void resumesACatchUpAfterAKeyOfAnyLength(int length) {
        String key = "?".repeat(length);
        MirrorPosition mirror = new MirrorPosition(POSITION, 7, key);

        String id = ids.of(after(key), mirror);

        assertThat(id).matches("[\\w.-]{1,1500}");
        assertThat(MirrorPosition.parse(EventIds.withoutProgress(id))).contains(mirror);
        assertThat(ids.resume(POSITION, id)).isEqualTo(after(key));
    }

    @Test
    void aTruncatedIdIsRejectedOrResumesEarlier() {
        String id = ids.of(after("users/42"), null);

        for (int end = PLAIN.length() + 1; end < id.length(); end++) {
            String truncated = id.substring(0, end);
            assertThat(EventIds.withoutProgress(truncated)).isIn(PLAIN, truncated);
            assertThat(KeyRange.compare(ids.resume(POSITION, truncated).cursor(), after("users/42").cursor()))
                    .isNegative();
        }
    }

    @Test
    void ignoresTheProgressInOtherKeys() {
        assertThat(new EventIds(TOKENS, 8, () -> true).resume(POSITION, ids.of(after("a"), null)))
                .isEqualTo(ResumePoint.at(POSITION));
    }

    @Test
    void sendsOnlyThePositionWhileANodeWouldRejectTheProgress() {
        assertThat(new EventIds(TOKENS, 7, () -> false).of(after("a"), null)).isEqualTo(PLAIN);
    }
}
