package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.FileForm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeyFileTest {
    @ParameterizedTest
    @EnumSource
    void readsEveryFormOfTheFile(FileForm form, @TempDir Path folder) throws IOException {
        String key = Base64.getEncoder().encodeToString(new byte[32]);

        KeyFile file = KeyFile.read(form.write(folder.resolve("gossip.key"), key + "\n"));

        assertThat(file.keys().keys()).containsExactly(key);
    }
}
