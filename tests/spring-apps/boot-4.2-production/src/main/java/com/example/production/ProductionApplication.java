package com.example.production;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** Runs as the caller or as the called service, depending on its name. It has no configuration of its own. */
@SpringBootApplication
public class ProductionApplication {
    public static void main(String[] args) {
        SpringApplication.run(ProductionApplication.class, args);
    }

    /**
     * Warms up the client and the server, and then waits for input, so the test decides when the process is ready. A
     * server with TLS gets no request, because its certificate does not name its address.
     */
    @Bean
    ApplicationRunner warmUp(
            RestClient client, @Value("${server.port}") int port, @Value("${server.ssl.bundle:}") String bundle) {
        return arguments -> {
            if (bundle.isEmpty()) {
                client.post()
                        .uri("http://127.0.0.1:{port}/users/warm-up-{port}", port, port)
                        .body("warm-up")
                        .retrieve()
                        .body(String.class);
            }
            System.out.println("warmed up");
            System.in.read();
        };
    }
}
