/**
 * Derives information that some registries do not provide: revisions, the detection of data loss, and the reasons why
 * instances left. Start with {@code Incarnations}.
 */
@NullMarked
package io.rollcall.registry.internal.view;

import org.jspecify.annotations.NullMarked;
