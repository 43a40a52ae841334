package com.example;

import io.micronaut.http.MutableHttpRequest;
import io.micronaut.http.annotation.ClientFilter;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.context.ServerRequestContext;

/** Stands for an application's own filter, which must see the served request once in each attempt. */
@ClientFilter("/users/**")
class TokenRelay {
    @RequestFilter
    void addToken(MutableHttpRequest<?> request) {
        ServerRequestContext.currentRequest()
                .flatMap(served -> served.getHeaders().getAuthorization())
                .ifPresent(token -> request.header("Authorization", token));
    }
}
