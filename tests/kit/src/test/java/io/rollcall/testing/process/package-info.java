/** Programs that tests start: other JVMs and real registry servers. */
@NullMarked
package io.rollcall.testing.process;

import org.jspecify.annotations.NullMarked;
