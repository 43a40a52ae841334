package io.rollcall.mock.internal.http;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.QValueParser;

/** Negotiates gzip compression for responses. */
public final class Compression {
    private static final String GZIP = "gzip";

    private Compression() {}

    /** Returns whether the client accepts gzip, and adds a {@code Vary} header to the response. */
    public static boolean isAccepted(HttpServerExchange exchange) {
        exchange.getResponseHeaders().put(Headers.VARY, Headers.ACCEPT_ENCODING_STRING);
        HeaderValues encodings = exchange.getRequestHeaders().get(Headers.ACCEPT_ENCODING);
        return encodings != null
                && QValueParser.parse(encodings).stream()
                        .flatMap(sameQuality -> sameQuality.stream())
                        .anyMatch(encoding -> encoding.getValue().equalsIgnoreCase(GZIP) && !encoding.isQValueZero());
    }

    /** Sets the response's {@code Content-Encoding} to gzip. */
    public static void setGzipEncoding(HttpServerExchange exchange) {
        exchange.getResponseHeaders().put(Headers.CONTENT_ENCODING, GZIP);
    }
}
