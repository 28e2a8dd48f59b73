package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RocksLibraryTest {

    @Test
    void namesThePackageIfTheStandardLibraryIsMissing() {
        assertThat(RocksLibrary.advice(List.of("Error loading shared library libstdc++.so.6: No such file")))
                .contains("package libstdc++").doesNotContain("noexec");
    }
}
