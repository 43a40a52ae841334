/** Several model servers behind the clients of models that applications use. */
@NullMarked
package io.rollcall.ai;

import org.jspecify.annotations.NullMarked;
