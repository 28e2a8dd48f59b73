package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.cli.common.Arguments;

final class ArgumentsTest {

    @ParameterizedTest
    @CsvSource({"Windows 11, Cp1252, ??, true", "Windows 11, Cp1252, key, false", "Windows 11, UTF-8, ??, false",
            "Linux, US-ASCII, ??, false"})
    void suspectsAQuestionMarkOnlyOnWindowsWithoutUtf8(String os, String encoding, String key, boolean expected) {
        Properties system = new Properties();
        system.setProperty("os.name", os);
        system.setProperty("sun.jnu.encoding", encoding);

        assertThat(Arguments.mayHaveLostCharacters(List.of("put", key), system)).isEqualTo(expected);
    }
}
