package com.example.production;

import java.util.concurrent.Semaphore;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpMethod;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves requests with a fixed capacity. The requests wait instead of computing, so a busy machine matters little. */
@RestController
class StockController {
    private final Semaphore connections;
    private final long queryMillis;

    StockController(
            @Value("${stock.connections:1}") int connectionCount,
            @Value("${stock.query-millis:0}") long queryMillis) {
        this.connections = new Semaphore(connectionCount, true);
        this.queryMillis = queryMillis;
    }

    /** Holds a pooled connection for the time of a query. */
    @RequestMapping("/stock/{id}")
    String queryStock(HttpMethod method, @PathVariable String id) throws InterruptedException {
        System.out.println("processing " + method + " " + id);
        connections.acquire();
        try {
            Thread.sleep(queryMillis);
        } finally {
            connections.release();
        }
        return id;
    }
}
