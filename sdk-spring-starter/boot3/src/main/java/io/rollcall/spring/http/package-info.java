/** The Spring Boot 3 versions of the HTTP client classes that differ from Spring Boot 4. */
@NullMarked
package io.rollcall.spring.http;

import org.jspecify.annotations.NullMarked;
