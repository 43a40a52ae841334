package io.rollcall.eureka;

import io.rollcall.eureka.LocalCopy.Contents;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The newest contents of any {@link LocalCopy} of one registry. After a failover, the new endpoint's copy is missing or
 * outdated until its first update completes. This class is thread-safe.
 */
final class LatestContents {
    private @Nullable Contents contents;

    /** Stores {@code newContents}, unless an update that started later has already completed. */
    synchronized void recordUpdate(Contents newContents) {
        if (contents == null || newContents.revision() > contents.revision()) {
            contents = newContents;
        }
    }

    synchronized Optional<Contents> get() {
        return Optional.ofNullable(contents);
    }
}
