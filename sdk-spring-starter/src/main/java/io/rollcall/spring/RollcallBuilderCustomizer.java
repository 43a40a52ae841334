package io.rollcall.spring;

import io.rollcall.RollcallBuilder;

/**
 * A callback for customizing the auto-configured {@link io.rollcall.Rollcall}. Use a customizer for settings that have
 * no property. Customizer beans run in bean order, after the {@code rollcall.*} properties have been applied.
 * {@link RollcallBuilder#service(String, java.util.function.Consumer)} starts from the service policy that the
 * properties define, and modifies that policy. {@link RollcallBuilder#defaultPolicy(java.util.function.Consumer)} does
 * not affect services that the properties or the rule file configure. Use {@code rollcall.defaults.*} for those.
 *
 * @since 0.1
 */
@FunctionalInterface
public interface RollcallBuilderCustomizer {

    /** Customizes the Rollcall builder. */
    void customize(RollcallBuilder builder);
}
