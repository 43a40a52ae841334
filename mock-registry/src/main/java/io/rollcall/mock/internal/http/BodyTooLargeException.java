package io.rollcall.mock.internal.http;

import java.io.IOException;

/** Thrown when a request body is so large that the registry will not even read and discard it. */
final class BodyTooLargeException extends IOException {}
