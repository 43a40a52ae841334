package io.rollcall.mock.internal.store;

import java.lang.ref.SoftReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lazily computed byte array that many responses share. The array is softly referenced and is recomputed if it was
 * garbage collected. Thread-safe: concurrent callers wait for one computation.
 */
public final class SharedBytes {
    private @Nullable SoftReference<byte[]> cache;

    SharedBytes() {}

    /**
     * Returns the bytes. Callers must not modify the array.
     *
     * @param supplier a function that computes the bytes and must always produce the same content
     */
    public synchronized byte[] get(Supplier<byte[]> supplier) {
        byte[] bytes = cache == null ? null : cache.get();
        if (bytes == null) {
            bytes = supplier.get();
            cache = new SoftReference<>(bytes);
        }
        return bytes;
    }
}
