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
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which URLs count as cleartext if their provider says nothing about TLS. */
class CustomProviderTlsTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://a", "https://a", "consul://a", "acme://a"})
    void providerWithoutStatementIsCleartext(URI endpoint) {
        RegistryBackendProvider provider = new RegistryBackendProvider() {
            @Override
            public Set<String> schemes() {
                return Set.of("http", "https", "consul", "acme");
            }

            @Override
            public RegistryBackend create(URI url, BackendContext context) {
                throw new UnsupportedOperationException();
            }
        };

        assertThat(provider.ignoresTls(endpoint)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"443, acme://a, true", "443, acmes://a, false", "0, acme://a, true"})
    void onlySecureSchemeOfFormUsesTls(int securePort, URI endpoint, boolean ignoresTls) {
        RegistryUrl.Form form = new RegistryUrl.Form("Acme", "acme", 80, securePort, Set.of());
        RegistryBackendProvider provider = new AbstractRegistryProvider(form) {
            @Override
            public RegistryBackend create(URI url, BackendContext context) {
                throw new UnsupportedOperationException();
            }
        };

        assertThat(provider.ignoresTls(endpoint)).isEqualTo(ignoresTls);
    }
}
