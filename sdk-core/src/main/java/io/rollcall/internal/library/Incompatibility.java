package io.rollcall.internal.library;

/**
 * Describes a library whose version is incompatible with Rollcall.
 *
 * @param problem a message that names the library, the jars found and the version expected
 * @param pomLines the Maven dependency management entries that fix the problem
 * @param gradleLines the Gradle dependency declarations that fix the problem
 * @param cause the error that was thrown when Rollcall tried to use the library
 */
public record Incompatibility(String problem, String pomLines, String gradleLines, LinkageError cause) {}
