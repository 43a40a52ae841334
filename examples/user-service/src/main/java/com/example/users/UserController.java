package com.example.users;

import jakarta.servlet.http.HttpServletRequest;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

@RestController
class UserController {
    private final String version;
    private final String zone;

    UserController(
            @Value("${rollcall.instance.version}") String version, @Value("${rollcall.instance.zone}") String zone) {
        this.version = version;
        this.zone = zone;
    }

    @GetMapping("/users/{id}")
    User user(@PathVariable String id, HttpServletRequest request) throws InterruptedException {
        Thread.sleep(20); // simulates a database query
        return new User(id, "Ada", "user-service " + version + " on port " + request.getLocalPort(), zone);
    }

    record User(String id, String name, String servedBy, String zone) {}
}
