/** The Spring Boot 3 versions of the health classes that differ from Spring Boot 4. */
@NullMarked
package io.rollcall.spring.health;

import org.jspecify.annotations.NullMarked;
