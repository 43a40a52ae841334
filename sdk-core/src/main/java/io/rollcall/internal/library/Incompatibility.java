package io.rollcall.internal.library;

/**
 * A library that is incompatible with the SDK.
 *
 * @param problem the library, the jars that were found, and what is expected
 * @param pomLines the entries for the dependency management that make it right
 * @param gradleLines the same for the dependencies of a Gradle build
 * @param missing what the SDK did not find in it
 */
public record Incompatibility(String problem, String pomLines, String gradleLines, LinkageError missing) {}
