package io.rollcall.internal.registry.list;

import io.rollcall.model.Metadata;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import java.net.URI;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Provides the {@code static:} and {@code file:} backends for manually maintained lists. This class is thread-safe.
 *
 * <p>A YAML file can have anchors, the merge key and standard tags such as {@code !!int}, and up to 1,000,000 values.
 */
public final class ListRegistryProvider implements RegistryBackendProvider {
    private static final Pattern PARAMETER = Pattern.compile("(?<=[?&])([^=&,;]+)=([^&,;]*)");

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
                maskSecrets(endpoint),
                isFile ? ServicesFile.of(endpoint, context) : StaticList.of(endpoint, context),
                context.threads());
    }

    @Override
    public boolean logsIn() {
        return false;
    }

    /** Masks the secrets in the metadata of a static list, because logs and Actuator show the registry's URL. */
    private static String maskSecrets(URI endpoint) {
        return PARAMETER.matcher(endpoint.toString()).replaceAll(parameter -> {
            String key = parameter.group(1);
            return Matcher.quoteReplacement(key + "=" + Metadata.maskSecret(key, parameter.group(2)));
        });
    }
}
