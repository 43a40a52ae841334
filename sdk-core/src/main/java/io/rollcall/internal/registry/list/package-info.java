/** Read-only registries that take their instances from a URL or a file. Start with {@code ListRegistryProvider}. */
@NullMarked
package io.rollcall.internal.registry.list;

import org.jspecify.annotations.NullMarked;
