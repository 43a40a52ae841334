/** Tests complete, corrupt and concurrently written snapshot files. */
@NullMarked
package io.rollcall.internal.discovery.disk;

import org.jspecify.annotations.NullMarked;
