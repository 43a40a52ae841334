package io.rollcall.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/**
 * What Spring does not find itself when it processes an application ahead of time: the accessors of
 * {@link RollcallProperties}, which {@link RuleTree} and {@link Differences} call, and the files of
 * {@link OtherSettings}. Backends and strategies are found by service files, which native images include.
 */
final class RollcallRuntimeHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        List.of("consul", "eureka", "nacos", "zookeeper")
                .forEach(registry -> hints.resources().registerResourceBundle("io.rollcall.spring." + registry));
        new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), RollcallProperties.class);
    }
}
