/** The Spring Boot 3 versions of the load balancing classes that differ from Spring Boot 4. */
@NullMarked
package io.rollcall.spring.internal.call;

import org.jspecify.annotations.NullMarked;
