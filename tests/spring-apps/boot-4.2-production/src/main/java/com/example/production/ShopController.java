package com.example.production;

import io.rollcall.spring.RollcallRegistration;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
class ShopController {
    private final RestClient users;
    private final RollcallRegistration registration;
    private volatile long delayMillis = 100;
    private volatile int status = 200;

    ShopController(RestClient users, RollcallRegistration registration) {
        this.users = users;
        this.registration = registration;
    }

    @GetMapping("/orders/{id}")
    String findOrder(@PathVariable String id) {
        return users.get().uri("/users/{id}", id).retrieve().body(String.class);
    }

    @PostMapping("/orders/{id}")
    String placeOrder(@PathVariable String id) {
        return users.post().uri("/users/{id}", id).body("order").retrieve().body(String.class);
    }

    /** Prints each arrival, and takes some time, so that a shutdown meets requests in progress. */
    @RequestMapping("/users/{id}")
    ResponseEntity<String> serveUser(@PathVariable String id, @RequestHeader(defaultValue = "none") String traceparent)
            throws InterruptedException {
        System.out.println("received " + id + " " + traceparent);
        Thread.sleep(delayMillis);
        return ResponseEntity.status(status).body(id);
    }

    /** Makes the service slow or broken, as its database would. */
    @PostMapping("/responses/{newStatus}/{newDelayMillis}")
    void setResponses(@PathVariable int newStatus, @PathVariable long newDelayMillis) {
        status = newStatus;
        delayMillis = newDelayMillis;
    }

    /** Changes the instance's metadata, so that the test can follow a change through the registry. */
    @PostMapping("/marker/{value}")
    void publishMarker(@PathVariable String value) {
        registration.current().orElseThrow().update(instance -> instance.metadata("marker", value));
    }

    @ExceptionHandler
    ResponseEntity<String> describeFailure(RuntimeException failure) {
        return ResponseEntity.internalServerError().body(failure.toString());
    }
}
