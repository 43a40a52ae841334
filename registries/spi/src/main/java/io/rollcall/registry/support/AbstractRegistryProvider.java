package io.rollcall.registry.support;

import io.rollcall.registry.RegistryBackendProvider;
import java.net.URI;
import java.util.Set;

/**
 * A base class for a provider whose URLs have a {@link RegistryUrl.Form}. Only the form's secure scheme counts as using
 * TLS.
 *
 * @since 0.1
 */
public abstract class AbstractRegistryProvider implements RegistryBackendProvider {
    private final RegistryUrl.Form form;

    /** Creates a provider for the schemes of {@code form}. */
    protected AbstractRegistryProvider(RegistryUrl.Form form) {
        this.form = form;
    }

    @Override
    public Set<String> schemes() {
        return form.schemes();
    }

    @Override
    public boolean ignoresTls(URI endpoint) {
        return form.scheme().equalsIgnoreCase(endpoint.getScheme());
    }
}
