/**
 * Reads the {@code rollcall.*} properties and applies them to the SDK. Start with {@code BuilderConfigurer} for general
 * settings and {@code PolicyManager} for service policies.
 */
@NullMarked
package io.rollcall.spring.internal.config;

import org.jspecify.annotations.NullMarked;
