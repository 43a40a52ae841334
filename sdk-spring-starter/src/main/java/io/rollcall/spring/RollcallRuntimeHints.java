package io.rollcall.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.util.ClassUtils;

/**
 * Registers what Spring's AOT processing does not find: the accessors of {@link RollcallProperties}, the JDK proxies of
 * {@code @RollcallBalanced} builders and their clients, and the classes whose presence decides whether old settings
 * apply. Backends and strategies are found by service files, which native images include.
 */
final class RollcallRuntimeHints implements RuntimeHintsRegistrar {
    private static final List<String> PROXIED = List.of(
            "org.springframework.web.client.RestClient",
            "org.springframework.web.client.RestClient$Builder",
            "org.springframework.web.reactive.function.client.WebClient",
            "org.springframework.web.reactive.function.client.WebClient$Builder");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), RollcallProperties.class);
        for (String type : PROXIED) {
            if (ClassUtils.isPresent(type, classLoader)) {
                hints.proxies().registerJdkProxy(TypeReference.of(type));
                hints.reflection().registerType(TypeReference.of(type), MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
        for (OldClient client : Translation.CLIENTS) {
            hints.reflection()
                    .registerTypeIfPresent(classLoader, client.backendClass())
                    .registerTypeIfPresent(classLoader, client.starterClass());
        }
        hints.reflection().registerTypeIfPresent(classLoader, InetUtilsSettings.INET_UTILS);
    }
}
