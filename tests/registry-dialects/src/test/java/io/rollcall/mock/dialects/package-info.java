/** Tests of third-party registry clients against the in-process registry. */
@NullMarked
package io.rollcall.mock.dialects;

import org.jspecify.annotations.NullMarked;
