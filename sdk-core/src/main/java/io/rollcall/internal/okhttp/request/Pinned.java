package io.rollcall.internal.okhttp.request;

/** The tag of an OkHttp request that is {@linkplain io.rollcall.call.CallRequest#isPinned() pinned} to an instance. */
public enum Pinned {
    TAG
}
