/** Tests the DNS backend against a real name server. */
@NullMarked
package io.rollcall.dns;

import org.jspecify.annotations.NullMarked;
