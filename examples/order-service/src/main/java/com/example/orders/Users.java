package com.example.orders;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.GetExchange;

/** The client for the user service. Spring implements this interface, and Rollcall selects the instance. */
interface Users {
    @GetExchange("/users/{id}")
    User find(@PathVariable String id);

    record User(String name, String servedBy, String zone) {}
}
