package io.rollcall.spring.gatewayfilters;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AllowedDifferenceTest {

    @ParameterizedTest
    @EnumSource
    void documentationListsDifference(AllowedDifference difference) throws IOException {
        assertThat(Files.readString(Path.of("../../docs/integrations/gateways.md")))
                .contains("| " + difference.title + " |");
    }
}
