package io.rollcall.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class LiveDisplayTest {
    @Test
    void longLineTakesOneLineOfTheTerminal() {
        StringWriter terminal = new StringWriter();
        LiveDisplay display = new LiveDisplay(new PrintWriter(terminal));

        display.draw(List.of("long"));
        display.draw(List.of("long"));

        assertThat(terminal.toString())
                .isEqualTo("\033[?7llong\033[K\n\033[J\033[?7h" + "\033[?7l\033[1Along\033[K\n\033[J\033[?7h");
    }
}
