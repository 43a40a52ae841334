/**
 * Spring Boot auto-configuration for Rollcall, and the beans and callbacks that applications use. Start with {@link
 * io.rollcall.spring.RollcallAutoConfiguration}, which creates the Rollcall bean. {@link
 * io.rollcall.spring.RollcallRegistration} registers the application.
 */
@NullMarked
package io.rollcall.spring;

import org.jspecify.annotations.NullMarked;
