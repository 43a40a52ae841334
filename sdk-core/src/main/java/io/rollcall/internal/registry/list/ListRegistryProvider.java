package io.rollcall.internal.registry.list;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import java.net.URI;
import java.util.Locale;
import java.util.Set;

/** Provides the {@code static:} and {@code file:} backends for manually maintained lists. This class is thread-safe. */
public final class ListRegistryProvider implements RegistryBackendProvider {

    /** Returns whether {@code backend} was created from a {@code static:} URL. */
    public static boolean isStatic(RegistryBackend backend) {
        return backend instanceof ListRegistry list && !list.readsFile();
    }

    @Override
    public Set<String> schemes() {
        return Set.of("static", "file");
    }

    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        boolean isFile = endpoint.getScheme().toLowerCase(Locale.ROOT).equals("file");
        return new ListRegistry(
                endpoint.toString(),
                isFile ? ServicesFile.of(endpoint, context) : StaticList.of(endpoint, context),
                context.threads());
    }
}
