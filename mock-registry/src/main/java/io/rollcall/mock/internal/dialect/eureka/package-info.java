/** Emulates Eureka's REST API, version 2, in JSON and XML. Start with {@code EurekaDialect}. */
@NullMarked
package io.rollcall.mock.internal.dialect.eureka;

import org.jspecify.annotations.NullMarked;
