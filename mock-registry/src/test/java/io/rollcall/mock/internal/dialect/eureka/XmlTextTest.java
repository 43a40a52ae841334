package io.rollcall.mock.internal.dialect.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RejectedRequestException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("reads what the process prints")
class XmlTextTest {

    @Test
    void rejectsInvalidUtf8WithoutPrinting() {
        PrintStream originalErr = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setErr(new PrintStream(output, true, UTF_8));
        try {
            byte[] invalidUtf8 = {'<', 'a', '>', (byte) 0xc3, '<', '/', 'a', '>'};
            assertThatThrownBy(() -> XmlText.parseObject(invalidUtf8)).isInstanceOf(RejectedRequestException.class);
        } finally {
            System.setErr(originalErr);
        }
        assertThat(output.toString(UTF_8)).isEmpty();
    }
}
