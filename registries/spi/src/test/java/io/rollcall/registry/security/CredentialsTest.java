package io.rollcall.registry.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
    @TempDir
    Path directory;

    private final FakeClock time = new FakeClock();

    @Test
    void exposesTokenAsBearerAndRawValue() {
        Credentials token = Credentials.token(() -> "t-1");

        assertThat(token.authorization()).isEqualTo("Bearer t-1");
        assertThat(token.token()).isEqualTo("t-1");
    }

    @Test
    void basicHasNoToken() {
        Credentials basic = Credentials.basic("ann", "pä:ss");

        assertThat(basic.authorization()).isEqualTo("Basic YW5uOnDDpDpzcw==");
        assertThat(basic.token()).isNull();
        assertThat(Credentials.none().authorization()).isNull();
    }

    @Test
    void userAndPasswordMayRotate() {
        String[] pair = {"ann", "first-secret"};
        Credentials basic = Credentials.basic(() -> pair[0], () -> pair[1]);
        String firstHeader = basic.authorization();
        assertThat(firstHeader)
                .isEqualTo(Credentials.basic("ann", "first-secret").authorization());
        assertThat(basic.tryRefreshToken(firstHeader)).isFalse();

        pair[0] = "ben";
        pair[1] = "next-secret";

        assertThat(basic.tryRefreshToken(firstHeader)).isTrue();
        assertThat(basic.authorization())
                .isEqualTo(Credentials.basic("ben", "next-secret").authorization());
        assertThat(basic.redact("first-secret, next-secret")).isEqualTo("…, …");
    }

    @ParameterizedTest
    @CsvSource({
        "http://ann:s%40c%2Fret+1@host:80, Basic YW5uOnNAYy9yZXQrMQ==",
        "consul://ann@host, Basic YW5uOg==",
        "http://ann:pass@host_with_underscore/, Basic YW5uOnBhc3M="
    })
    void userInfoOfAUrlIsBasic(URI url, String expected) {
        assertThat(Credentials.fromUserInfo(url).authorization()).isEqualTo(expected);
    }

    @Test
    void urlsWithoutUserInfoHaveNone() {
        assertThat(Credentials.fromUserInfo(URI.create("http://host/a@b"))).isSameAs(Credentials.none());
        assertThat(Credentials.fromUserInfo(URI.create("static:list"))).isSameAs(Credentials.none());
    }

    @Test
    void rereadsFileAtMostOncePerSecond() throws IOException {
        Path file = writeToken("first\n");
        Credentials credentials = Credentials.tokenFile(file, time);
        assertThat(credentials.token()).isEqualTo("first");

        Files.writeString(file, "second\n");
        time.advance(Duration.ofMillis(999));
        assertThat(credentials.token()).isEqualTo("first");
        time.advance(Duration.ofMillis(1));
        assertThat(credentials.token()).isEqualTo("second");
    }

    @Test
    void rereadsFileImmediatelyAfterRejection() throws IOException {
        Path file = writeToken("first");
        Credentials credentials = Credentials.tokenFile(file, time);
        assertThat(credentials.tryRefreshToken(credentials.authorization())).isFalse();

        Files.writeString(file, "second");

        assertThat(credentials.tryRefreshToken("Bearer first")).isTrue();
        assertThat(credentials.token()).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "  \n"})
    void keepsTokenWhileFileIsEmptyOrMissing(String partialContent) throws IOException {
        Path file = writeToken("first");
        Credentials credentials = Credentials.tokenFile(file, time);
        assertThat(credentials.token()).isEqualTo("first");

        Files.writeString(file, partialContent);
        time.advance(Duration.ofSeconds(2));
        assertThat(credentials.token()).isEqualTo("first");
        Files.delete(file);
        time.advance(Duration.ofSeconds(2));
        assertThat(credentials.token()).isEqualTo("first");
    }

    @Test
    void reportsAndRetriesMissingFile() throws IOException {
        Credentials credentials = Credentials.tokenFile(directory.resolve("token"), time);
        assertThatThrownBy(credentials::authorization)
                .isInstanceOf(CredentialsException.class)
                .hasMessageContaining("cannot be read");

        writeToken("late");

        assertThat(credentials.token()).isEqualTo("late");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s3cret\r\nX-Evil: 1", "s3cret with blanks", "s3crét"})
    void rejectsInvalidTokenWithoutRevealingIt(String token) {
        assertThatThrownBy(() -> Credentials.token(() -> token).authorization())
                .isInstanceOf(CredentialsException.class)
                .hasMessageContaining("not shown")
                .hasMessageNotContaining("s3c");
    }

    @Test
    void rejectsUserWithColonWithoutRevealingIt() {
        assertThatThrownBy(() -> Credentials.basic("s3cret:", "s3cret"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("s3cret");
    }

    private Path writeToken(String content) throws IOException {
        return Files.writeString(directory.resolve("token"), content);
    }

    private static final class FakeClock implements TimeSource {
        private Duration elapsed = Duration.ZERO;

        void advance(Duration duration) {
            elapsed = elapsed.plus(duration);
        }

        @Override
        public long nanoTime() {
            return elapsed.toNanos();
        }

        @Override
        public long currentTimeMillis() {
            return elapsed.toMillis();
        }
    }
}
