package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WriteHoldTest {

    private final WriteHold hold = new WriteHold();
    private final List<String> reported = new ArrayList<>();

    @Test
    void delaysOnlyLaterBatchesAndReportsThemAllEvenIfOneCallbackThrows() {
        Runnable earlier = hold.pass(() -> reported.add("earlier"));
        hold.begin();
        List<Runnable> later = List.of(hold.pass(() -> {
            throw new IllegalStateException("a bug");
        }), hold.pass(() -> reported.add("later")));
        earlier.run();
        later.forEach(Runnable::run);
        assertThat(reported).containsExactly("earlier");

        assertThatThrownBy(hold::end).hasMessage("a bug");
        assertThat(reported).containsExactly("earlier", "later");
    }
}
