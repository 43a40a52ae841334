@NullMarked
package io.rollcall.relay;

import org.jspecify.annotations.NullMarked;
