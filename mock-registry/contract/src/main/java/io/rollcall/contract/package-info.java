/**
 * Test support for the registry's wire protocol. To test your own server, extend
 * {@link io.rollcall.contract.RegistryCompatibility}.
 */
@NullMarked
package io.rollcall.contract;

import org.jspecify.annotations.NullMarked;
