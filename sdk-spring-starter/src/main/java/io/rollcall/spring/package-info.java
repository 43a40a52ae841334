/**
 * The Spring Boot beans and callbacks that applications use. Start with
 * {@link io.rollcall.spring.RollcallRegistration}. The {@code autoconfigure} package creates the beans, and
 * docs/reference/configuration.md lists the properties.
 */
@NullMarked
package io.rollcall.spring;

import org.jspecify.annotations.NullMarked;
