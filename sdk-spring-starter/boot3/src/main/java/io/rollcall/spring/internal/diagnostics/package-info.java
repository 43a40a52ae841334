/** The Spring Boot 3 version of the startup check. */
@NullMarked
package io.rollcall.spring.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
