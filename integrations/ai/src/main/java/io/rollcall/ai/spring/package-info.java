/**
 * Auto-configuration that load-balances Spring AI's model clients and MCP clients. Start with
 * {@code RollcallModelsAutoConfiguration} for models and {@code RollcallToolsAutoConfiguration} for tools.
 */
@NullMarked
package io.rollcall.ai.spring;

import org.jspecify.annotations.NullMarked;
