package io.rollcall.spring;

import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.load.RollcallLoadReportAutoConfiguration;
import io.rollcall.spring.load.RollcallLoadSheddingAutoConfiguration;
import io.rollcall.spring.propagation.RollcallPropagationAutoConfiguration;
import java.net.URI;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.autoconfigure.NettyReactiveWebServerAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.HttpHandlerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An application with Rollcall and a web server, but without Actuator and Spring Cloud. {@link TestApplication} enables
 * everything on the class path and takes three times as long to start.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    ApplicationAvailabilityAutoConfiguration.class,
    LifecycleAutoConfiguration.class,
    TomcatServletWebServerAutoConfiguration.class,
    DispatcherServletAutoConfiguration.class,
    WebMvcAutoConfiguration.class,
    NettyReactiveWebServerAutoConfiguration.class,
    HttpHandlerAutoConfiguration.class,
    WebFluxAutoConfiguration.class,
    RollcallAutoConfiguration.class,
    RollcallRegistrationAutoConfiguration.class,
    RollcallLoadReportAutoConfiguration.class,
    RollcallLoadSheddingAutoConfiguration.class,
    RollcallPropagationAutoConfiguration.class
})
@RestController
public class SmallApplication {

    @GetMapping("/hello")
    String hello() {
        return "hello";
    }

    /** Starts an application named {@code name} that uses {@code registry}. */
    public static ConfigurableApplicationContext start(String name, URI registry, String... properties) {
        return builder(name, registry, properties).run();
    }

    /** Starts an application without a web server. */
    public static ConfigurableApplicationContext startWithoutWeb(String name, URI registry, String... properties) {
        return builder(name, registry, properties).web(WebApplicationType.NONE).run();
    }

    /** Returns a builder for the application. */
    public static SpringApplicationBuilder builder(String name, URI registry, String... properties) {
        return TestApplication.builder(SmallApplication.class, name, registry, properties);
    }
}
