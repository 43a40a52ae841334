package io.rollcall.wasm;

import java.util.List;

/** Thrown when a module is invalid or fails while it runs. */
final class ModuleException extends Exception {
    private final transient List<String> problems;

    ModuleException(List<String> problems) {
        super(String.join("; ", problems));
        this.problems = List.copyOf(problems);
    }

    ModuleException(String problem) {
        this(List.of(problem));
    }

    /** Returns one or more messages, each of which describes a problem. */
    List<String> problems() {
        return problems;
    }
}
