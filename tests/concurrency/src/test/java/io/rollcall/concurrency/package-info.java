/**
 * Scenarios in which a few threads race. Fray runs one thread at a time, and switches threads only at locks, atomics
 * and volatile fields. A scenario can therefore record its observations in plain fields and collections. Start reading
 * at {@code Explorer}.
 */
package io.rollcall.concurrency;
