/**
 * Network address handling. {@code OwnAddress} detects the address that this process registers, and
 * {@code AllowedNetworks} restricts the addresses that it calls.
 */
@NullMarked
package io.rollcall.internal.address;

import org.jspecify.annotations.NullMarked;
