package io.rollcall.testing;

/** Imitates a full heap, where describing or logging an error fails too. */
public final class FullHeapError extends OutOfMemoryError {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
        throw new FullHeapError();
    }
}
