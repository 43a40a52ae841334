package com.example;

import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

/** Takes the POSTs that a rolling deployment must not lose. */
@Path("/payments")
public class Payments {
    @POST
    public String pay(String order) throws InterruptedException {
        Thread.sleep(100); // Keeps requests in progress when the shutdown starts.
        return "paid " + order;
    }
}
