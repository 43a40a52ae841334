/** Holds the fixture for the rules that depend on the name of a package. */
@NullMarked
package io.rollcall.violations.internal.registry;

import org.jspecify.annotations.NullMarked;
