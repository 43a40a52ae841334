package io.rollcall.internal.header;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadHeadersTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "many", "99999999999", "1e3", "9999999"})
    void invalidValuesAreIgnored(String value) {
        assertThat(LoadHeaders.parseInFlight(value)).isEmpty();
    }
}
