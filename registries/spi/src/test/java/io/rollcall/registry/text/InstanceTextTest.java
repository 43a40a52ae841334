package io.rollcall.registry.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstanceTextTest {
    @Test
    void carriesAllOfAnInstance() {
        ServiceInstance instance = ServiceInstance.named("orders")
                .id("o-1")
                .host("2001:db8::7")
                .port(8443)
                .secure(true)
                .status(InstanceStatus.DRAINING)
                .generation(42)
                .registeredAt(1_767_225_600_000L)
                .metadata("note", "ä \"quoted\" 漢")
                .build();

        assertThat(InstanceText.read("orders", InstanceText.of(instance))).isEqualTo(instance);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "entry: the content is not JSON           | no JSON",
                "entry: the content is ARRAY              | []",
                "serviceName: the entry belongs to a different service | {\"serviceName\": \"users\"}",
                "status: unknown                 | {\"instanceId\": \"o-1\", \"ip\": \"10.0.0.1\", \"port\": 80}",
            })
    void reportsReasonForInvalidString(String message, String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> InstanceText.read("orders", text))
                .withMessageStartingWith(message);
    }
}
