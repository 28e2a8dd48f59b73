package io.kadmos.dht.register;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.IdPrefix;
import io.kadmos.dht.id.Key;

class KeyPageTest {

    private static final Key IDEMPOTENCY_RECORD = Key.idempotencyRecord("01", new IdPrefix(1, 0));
    private static final List<Key> RANGE = Stream.of(Key.of("a"), Key.of("b"), IDEMPOTENCY_RECORD).sorted(Key.BY_ID)
            .toList();

    @Test
    void listsClientKeysAndAllCorruptKeys() {
        Key elsewhere = Key.of("elsewhere");
        KeyPage page = KeyPage.of(RANGE, Set.of(IDEMPOTENCY_RECORD, elsewhere), false);
        assertThat(page.keys()).containsExactlyInAnyOrder(Key.of("a"), Key.of("b"));
        assertThat(page.corrupt()).containsExactly(IDEMPOTENCY_RECORD);
    }

    @Test
    void endsAtTheLastKeyOfItsRangeIfThereAreMore() {
        KeyPage page = KeyPage.of(RANGE, Set.of(), true);
        assertThat(page.last()).isEqualTo(RANGE.getLast());
        assertThat(page.more()).isTrue();
        assertThat(KeyPage.of(RANGE, Set.of(), false).more()).isFalse();
    }

    @Test
    void maySayThatKeysAreMissing() {
        KeyPage page = KeyPage.of(RANGE, Set.of(IDEMPOTENCY_RECORD), true);
        assertThat(page.hasGaps()).isFalse();
        assertThat(page.withGaps()).isEqualTo(new KeyPage(page.keys(), page.corrupt(), true, page.last()));
    }
}
