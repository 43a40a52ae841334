/** Explains startup failures and checks the Spring Boot version. Start with {@code InvalidSettingFailureAnalyzer}. */
@NullMarked
package io.rollcall.spring.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
