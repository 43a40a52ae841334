package io.rollcall.concurrency;

import java.util.function.Consumer;

/** A race and its invariants. The body runs once per schedule. */
record Scenario(String name, Consumer<World> body) {}
