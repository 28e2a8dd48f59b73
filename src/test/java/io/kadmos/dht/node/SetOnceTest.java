package io.kadmos.dht.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;

class SetOnceTest {

    private final SetOnce<String> part = new SetOnce<>("the part");

    @Test
    void failsWhileItIsUnset() {
        assertThatIllegalStateException().isThrownBy(part::get)
                .withMessage("the part must be set before its first use");
    }

    @Test
    void keepsItsFirstValueAndRejectsASecond() {
        assertThat(part.set("first")).isEqualTo("first");
        assertThatIllegalStateException().isThrownBy(() -> part.set("second"));
        assertThat(part.get()).isEqualTo("first");
    }
}
