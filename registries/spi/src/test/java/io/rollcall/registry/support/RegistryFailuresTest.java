package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.RegistryFailures.Advice;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class RegistryFailuresTest {
    private final RegistryFailures failures =
            new RegistryFailures("registry", new Advice("Start it.", "Fix the URL.", "Log in."), Credentials.none());

    @Test
    void namesUnknownHostAndKeepsAdvice() {
        assertThat(failures.transportFailure("watching", new UnknownHostException("consul")))
                .hasMessageContainingAll("unknown host: consul", "Start it.");
    }

    @Test
    void doesNotBlameRegistryForOutOfMemoryError() {
        assertThat(failures.transportFailure("watching", new OutOfMemoryError("Java heap space")))
                .hasMessageContaining("limits for memory")
                .hasMessageNotContaining("Start it.");
    }

    @Test
    void namesTlsSettingOnlyAfterCertificateError() {
        assertThat(failures.transportFailure("watching", new SSLException(new CertificateException())))
                .hasMessageContaining("registryTls");
        assertThat(failures.transportFailure("watching", new SSLException("closed")))
                .hasMessageEndingWith("Start it.");
    }
}
