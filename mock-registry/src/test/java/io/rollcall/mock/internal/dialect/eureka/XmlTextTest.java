package io.rollcall.mock.internal.dialect.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.testing.process.StandardError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("reads what the process prints")
class XmlTextTest {

    @Test
    void rejectsInvalidUtf8WithoutPrinting() {
        try (StandardError output = StandardError.capture()) {
            byte[] invalidUtf8 = {'<', 'a', '>', (byte) 0xc3, '<', '/', 'a', '>'};
            assertThatThrownBy(() -> XmlText.parseObject(invalidUtf8)).isInstanceOf(RejectedRequestException.class);
            assertThat(output.text()).isEmpty();
        }
    }
}
