package io.rollcall.mock.internal.server;

import java.io.IOException;

/** Thrown when a request body is so large that the registry will not even read and discard it. */
public final class BodyTooLargeException extends IOException {}
