/** Tests of retries, hedges and the outcomes of attempts. */
@NullMarked
package io.rollcall.internal.okhttp.attempt;

import org.jspecify.annotations.NullMarked;
