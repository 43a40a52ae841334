/** Tests the Eureka backend against mock-registry and real Eureka servers. */
@NullMarked
package io.rollcall.eureka;

import org.jspecify.annotations.NullMarked;
