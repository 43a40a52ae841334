/**
 * Contract test suites for registry backends. The suites depend only on the registry SPI. Start with
 * {@code RegistryBackendContract}, which every backend must pass.
 */
@Experimental
@NullMarked
package io.rollcall.registry.test;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
