package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.security.Credentials;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that secrets are redacted when a registry echoes the request in an error. */
class RepeatedSecretsTest {
    private static final Credentials ALI = Credentials.basic("ali", "sesame & lily");

    private static RegistryFailures failures(Credentials credentials) {
        return new RegistryFailures("eureka://10.0.0.5", new RegistryFailures.Advice("", "", ""), credentials);
    }

    private static String message(Credentials credentials, String reason) {
        return String.valueOf(failures(credentials)
                .failed(Kind.UNAUTHORIZED, "fetching orders", reason, "Ask.")
                .getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sesame & lily", // plain
                "sesame+%26+lily", // form-encoded
                "sesame%20%26%20lily", // URL-encoded
                "YWxpOnNlc2FtZSAmIGxpbHk" // Base64, as in a header
            })
    void passwordIsHiddenInEachForm(String echoedSecret) {
        assertThat(message(ALI, "bad login (" + echoedSecret + ")"))
                .isEqualTo("eureka://10.0.0.5: fetching orders failed: bad login (…). Next: Ask.");
    }

    @Test
    void passwordIsHiddenInJson() {
        Credentials credentials = Credentials.basic("ali", "ses\"ame\\lily");

        assertThat(message(credentials, "unexpected {\"name\":\"ali\",\"password\":\"ses\\\"ame\\\\lily\"}"))
                .contains("{\"name\":\"ali\",\"password\":\"…\"}");
    }

    @Test
    void formerTokenAndIssuedOneAreHiddenAsWell() {
        String[] tokens = {"first-token", "second-token"};
        int[] next = {0};
        Credentials credentials = Credentials.token(() -> tokens[next[0]++]);
        credentials.authorization();
        credentials.authorization();
        credentials.recordIssuedToken("issued-token");

        assertThat(message(credentials, "first-token, second-token, issued-token"))
                .contains("failed: …, …, …. Next");
    }

    @Test
    void passwordStaysHiddenAfterAnyNumberOfLogins() {
        Credentials credentials = Credentials.basic("ali", "sesame & lily");
        IntStream.range(0, 20).forEach(login -> credentials.recordIssuedToken("issued-token-" + login));

        assertThat(message(credentials, "sesame & lily, YWxpOnNlc2FtZSAmIGxpbHk"))
                .contains("failed: …, …. Next");
    }

    @Test
    void redactsSecretPrefixInTruncatedText() {
        String truncatedText = Untrusted.line("x".repeat(293) + "sesame & lily");

        assertThat(message(ALI, truncatedText)).contains("xx…").doesNotContain("sesam");
    }

    @Test
    void doesNotRedactBuiltInAdvice() {
        RegistryFailures.Advice advice = new RegistryFailures.Advice("", "", "Check the path /nacos.");
        RegistryFailures failures = new RegistryFailures("nacos://10.0.0.5", advice, Credentials.basic("ali", "nacos"));

        assertThat(failures.failed(Kind.UNAUTHORIZED, "fetching orders", "wrong password: nacos"))
                .hasMessageEndingWith("failed: wrong password: …. Next: Check the path /nacos.");
        assertThat(failures.failed(Kind.UNAUTHORIZED, "fetching orders", "no", "Do not use nacos."))
                .hasMessageEndingWith("failed: no. Next: Do not use ….");
    }

    @Test
    void causeThatRepeatsASecretIsLeftOut() {
        IOException cause = new IOException("unexpected: sesame & lily");

        assertThat(failures(ALI).transportFailure("fetching orders", new IOException("no JSON", cause)))
                .hasNoCause();
        assertThat(failures(ALI).transportFailure("fetching orders", new IOException("no JSON")))
                .hasCauseInstanceOf(IOException.class);
    }
}
