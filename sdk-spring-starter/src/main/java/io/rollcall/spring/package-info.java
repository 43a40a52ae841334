/**
 * The Spring Boot properties, beans and callbacks that applications use. Start with
 * {@link io.rollcall.spring.RollcallProperties} for the settings and {@link io.rollcall.spring.RollcallRegistration}
 * for the registration. The {@code autoconfigure} package creates the beans.
 */
@NullMarked
package io.rollcall.spring;

import org.jspecify.annotations.NullMarked;
