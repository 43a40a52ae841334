package com.example.production;

import io.rollcall.spring.http.RollcallBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;

@Configuration
class Clients {
    @Bean
    RestClient users(@RollcallBalanced RestClient.Builder builder) {
        return builder.baseUrl("http://user-service").build();
    }
}
