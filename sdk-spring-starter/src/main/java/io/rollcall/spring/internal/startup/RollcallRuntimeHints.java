package io.rollcall.spring.internal.startup;

import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.internal.call.AbortableFactories;
import io.rollcall.spring.internal.migration.InetUtilsSettings;
import io.rollcall.spring.internal.migration.OldClient;
import io.rollcall.spring.internal.migration.PropertyTranslation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.util.ClassUtils;

/**
 * Registers the native image hints that Spring's AOT processing cannot infer. The hints cover the accessors of
 * {@link RollcallProperties} and the JDK proxies for {@code @RollcallBalanced} builders and clients. The hints also
 * cover the classes that the starter looks up by name.
 *
 * <p>Backends and strategies need no hints, because native images include {@code ServiceLoader} providers.
 */
final class RollcallRuntimeHints implements RuntimeHintsRegistrar {
    private static final List<String> PROXIED_TYPES = List.of(
            "org.springframework.web.client.RestClient",
            "org.springframework.web.client.RestClient$Builder",
            "org.springframework.web.reactive.function.client.WebClient",
            "org.springframework.web.reactive.function.client.WebClient$Builder");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), RollcallProperties.class);
        for (String type : PROXIED_TYPES) {
            if (ClassUtils.isPresent(type, classLoader)) {
                hints.proxies().registerJdkProxy(TypeReference.of(type));
                hints.reflection().registerType(TypeReference.of(type), MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
        if (ClassUtils.isPresent("org.springframework.web.client.RestClient", classLoader)) {
            AbortableFactories.registerHints(hints.reflection());
        }
        for (OldClient client : PropertyTranslation.CLIENTS) {
            hints.reflection()
                    .registerTypeIfPresent(classLoader, client.backendClass())
                    .registerTypeIfPresent(classLoader, client.starterClass());
        }
        hints.reflection()
                .registerTypeIfPresent(classLoader, "org.springframework.boot.http.client.InetAddressFilter")
                .registerTypeIfPresent(classLoader, InetUtilsSettings.INET_UTILS)
                .registerTypeIfPresent(classLoader, PropertyTranslation.DISCOVERY_CLIENT);
    }
}
