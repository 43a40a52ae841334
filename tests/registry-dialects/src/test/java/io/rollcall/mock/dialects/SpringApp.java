package io.rollcall.mock.dialects;

import java.util.Arrays;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** A minimal Spring Boot application named {@code orders}, with a web server on a free port. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class SpringApp {
    static ConfigurableApplicationContext start(String... properties) {
        String[] arguments = Stream.concat(
                        Stream.of(
                                "spring.application.name=orders",
                                "spring.main.banner-mode=off",
                                "server.address=127.0.0.1",
                                "server.port=0"),
                        Arrays.stream(properties))
                .map(property -> "--" + property)
                .toArray(String[]::new);
        return new SpringApplicationBuilder(SpringApp.class).run(arguments);
    }

    /** Returns the port of the application's web server. */
    static int port(ConfigurableApplicationContext app) {
        return app.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }
}
