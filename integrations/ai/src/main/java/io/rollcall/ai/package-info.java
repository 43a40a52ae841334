/**
 * Load balancing across model servers for the OpenAI and Anthropic SDKs and for LangChain4j. Start with
 * {@link io.rollcall.ai.Models}.
 */
@Experimental
@NullMarked
package io.rollcall.ai;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
