/** Contains internal helpers that the Spring Boot starter also uses. */
@NullMarked
package io.rollcall.rules.internal;

import org.jspecify.annotations.NullMarked;
