/** Tests the Kubernetes backend against a stub API server and a real cluster. */
@NullMarked
package io.rollcall.kubernetes;

import org.jspecify.annotations.NullMarked;
