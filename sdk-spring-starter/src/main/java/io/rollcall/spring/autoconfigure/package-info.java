/**
 * The core auto-configurations, which create the Rollcall bean and register the application. Start with
 * {@link io.rollcall.spring.autoconfigure.RollcallAutoConfiguration}.
 */
@NullMarked
package io.rollcall.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
