package io.rollcall.example;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.util.Set;

/** The provider for {@code table://host:9092/database}. The SDK finds this class through META-INF/services. */
public final class TableRegistryProvider implements RegistryBackendProvider {
    private static final RegistryUrl.Form FORM =
            new RegistryUrl.Form("a table", "table", 9092, 0, Set.of("ttl", "poll"));

    @Override
    public Set<String> schemes() {
        return FORM.schemes();
    }

    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new TableRegistry(RegistryUrl.parse(endpoint, FORM), context);
    }
}
