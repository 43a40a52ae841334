/**
 * Stores service snapshots on disk, so that a process can start while the registry is down. Start with
 * {@code SnapshotFile}.
 */
@NullMarked
package io.rollcall.internal.discovery.disk;

import org.jspecify.annotations.NullMarked;
