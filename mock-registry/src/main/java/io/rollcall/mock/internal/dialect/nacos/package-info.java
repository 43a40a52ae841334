/**
 * Emulates the Nacos naming API, versions 1 and 2, and the client API of version 3. Start with {@code NacosDialect}.
 */
@NullMarked
package io.rollcall.mock.internal.dialect.nacos;

import org.jspecify.annotations.NullMarked;
