package io.rollcall.mock.instance;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a package whose API any minor release may change or remove without prior deprecation. This module has its own
 * annotation, because it shares no class with the SDK.
 *
 * @since 0.1
 */
@Documented
@Target(ElementType.PACKAGE)
public @interface Experimental {}
