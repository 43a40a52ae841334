/** Tests the Nacos backend against real servers and mock-registry. */
@NullMarked
package io.rollcall.nacos;

import org.jspecify.annotations.NullMarked;
