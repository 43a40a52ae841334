/**
 * Load balancing across model servers for the OpenAI and Anthropic SDKs and for LangChain4j. Start with
 * {@link io.rollcall.ai.Models}.
 */
@NullMarked
package io.rollcall.ai;

import org.jspecify.annotations.NullMarked;
