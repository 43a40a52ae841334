/** Tests the etcd backend against real servers. */
@NullMarked
package io.rollcall.etcd;

import org.jspecify.annotations.NullMarked;
