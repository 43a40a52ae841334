package io.rollcall.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.registry.support.AbstractRegistryProvider;
import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which URLs count as cleartext if their provider says nothing about TLS. */
class CustomProviderTlsTest {
    @ParameterizedTest
    @CsvSource({
        "http://a, true",
        "HTTP:/a, true",
        "consul://a, true",
        "kubernetes://a, true",
        "https://a, false",
        "consuls://a, false",
        "kubernetes:///, false",
        "acme://a, false"
    })
    void plainSchemeOfRollcallStaysPlainWithAnotherProvider(URI endpoint, boolean ignoresTls) {
        RegistryBackendProvider provider = new RegistryBackendProvider() {
            @Override
            public Set<String> schemes() {
                return Set.of("http", "https", "consul", "consuls", "kubernetes", "acme");
            }

            @Override
            public RegistryBackend create(URI url, BackendContext context) {
                throw new UnsupportedOperationException();
            }
        };

        assertThat(Backends.ignoresTls(provider, endpoint)).isEqualTo(ignoresTls);
    }

    @ParameterizedTest
    @CsvSource({"443, acme://a, true", "443, acmes://a, false", "0, acme://a, false"})
    void schemeOfFormIsPlainOnlyBesideSecureScheme(int securePort, URI endpoint, boolean ignoresTls) {
        RegistryUrl.Form form = new RegistryUrl.Form("Acme", "acme", 80, securePort, Set.of());
        RegistryBackendProvider provider = new AbstractRegistryProvider(form) {
            @Override
            public RegistryBackend create(URI url, BackendContext context) {
                throw new UnsupportedOperationException();
            }
        };

        assertThat(Backends.ignoresTls(provider, endpoint)).isEqualTo(ignoresTls);
    }
}
