package io.rollcall.mock.internal.dialect;

import java.util.List;

/** An emulation of another registry's HTTP API on top of the mock registry's store. Thread-safe. */
public interface Dialect {

    /** Returns the name of the emulated registry, for use in messages. */
    String name();

    /**
     * Returns the path prefixes of the emulated API, such as {@code /eureka}. Unsupported paths under these prefixes
     * return status 501.
     */
    List<String> roots();

    List<DialectRoute> routes();
}
