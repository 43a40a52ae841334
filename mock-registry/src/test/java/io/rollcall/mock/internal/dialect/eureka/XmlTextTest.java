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
        PrintStream errors = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, UTF_8));
        try {
            byte[] cutOff = {'<', 'a', '>', (byte) 0xc3, '<', '/', 'a', '>'};
            assertThatThrownBy(() -> XmlText.object(cutOff)).isInstanceOf(RejectedRequestException.class);
        } finally {
            System.setErr(errors);
        }
        assertThat(printed.toString(UTF_8)).isEmpty();
    }
}
