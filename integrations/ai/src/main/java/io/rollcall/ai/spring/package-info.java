/** Spring AI's clients of models over the balanced client. */
@NullMarked
package io.rollcall.ai.spring;

import org.jspecify.annotations.NullMarked;
