package io.rollcall.grpc.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.rollcall.Rollcall;
import io.rollcall.grpc.GreeterServer;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.spring.test.AutoConfigureMockRegistry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Tests an application that calls itself from HTTP to gRPC, to gRPC again, and back to HTTP. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.application.name=relay",
            "spring.grpc.server.port=0",
            "spring.grpc.client.channel.relay.target=rollcall:///relay",
            "rollcall.lanes.header=x-lane",
            "rollcall.instance.host=127.0.0.1"
        })
@AutoConfigureMockRegistry
class LaneThroughGrpcTest {
    @LocalServerPort
    private int port;

    @Test
    @Tag("extended")
    void propagatesLaneAcrossHttpAndGrpcHops(@Autowired Rollcall rollcall) {
        rollcall.service("relay").awaitInstances(1, Duration.ofMinutes(1));

        assertThat(callFirstHop("pr-417")).isEqualTo("pr-417");
        assertThat(callFirstHop(null)).isEqualTo("none");
    }

    private @Nullable String callFirstHop(@Nullable String lane) {
        return RestClient.create("http://127.0.0.1:" + port)
                .get()
                .uri("/first")
                .headers(headers -> {
                    if (lane != null) {
                        headers.add("X-Lane", lane);
                    }
                })
                .retrieve()
                .body(String.class);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @RestController
    static class Relay {
        private final Channel channel;
        private final RestClient http;

        Relay(GrpcChannelFactory channels, @RollcallBalanced RestClient.Builder http) {
            this.channel = channels.createChannel("relay");
            this.http = http.build();
        }

        @GetMapping("/first")
        String first() {
            return GreeterServer.greet(channel, "by gRPC");
        }

        @GetMapping("/last")
        String last(@RequestHeader(name = "x-lane", defaultValue = "none") String lane) {
            return lane;
        }

        @Bean
        static BindableService relay(Relay relay) {
            return () -> GreeterServer.service((transport, response) -> {
                response.onNext(relay.callNextHop(transport));
                response.onCompleted();
            });
        }

        private @Nullable String callNextHop(String transport) {
            return transport.equals("by gRPC")
                    ? GreeterServer.greet(channel, "by HTTP")
                    : http.get().uri("http://relay/last").retrieve().body(String.class);
        }
    }
}
