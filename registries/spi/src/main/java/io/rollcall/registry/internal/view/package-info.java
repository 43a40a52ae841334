/**
 * Derives the revisions, incarnations and departure reasons that some registries do not provide. Start with
 * {@code Incarnations}.
 */
@NullMarked
package io.rollcall.registry.internal.view;

import org.jspecify.annotations.NullMarked;
