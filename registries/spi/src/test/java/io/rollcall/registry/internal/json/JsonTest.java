package io.rollcall.registry.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.RegistryFailures;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class JsonTest {
    private final RegistryFailures failures =
            new RegistryFailures("test", new RegistryFailures.Advice("", "Check the URL.", ""), Credentials.none());

    @Test
    @Tag("extended")
    void namesHeapIfContentHasTooManyTokens() {
        int tokens = Math.toIntExact(Runtime.getRuntime().maxMemory() / 200);

        assertThat(describeFailure("[" + "0,".repeat(tokens) + "0]"))
                .contains("heap of", "-Xmx")
                .doesNotContain("URL");
    }

    @Test
    void namesUrlIfContentExceedsAnotherLimit() {
        assertThat(describeFailure("[".repeat(20) + "]".repeat(20)))
                .contains("URL")
                .doesNotContain("heap");
    }

    @Test
    void writesNumbersOfEverySizeUnchanged() throws UnreadableException {
        String json = "{\"numbers\":[-1,2147483648,-9223372036854775808,9223372036854775808,0.5]}";

        assertThat(Json.write((ObjectNode) Json.object(json.getBytes(UTF_8))))
                .asString(UTF_8)
                .isEqualTo(json);
    }

    private String describeFailure(String json) {
        return failures.transportFailure("watching", catchThrowable(() -> Json.array(json.getBytes(UTF_8))))
                .getMessage();
    }
}
