package io.rollcall.spring.load;

import io.rollcall.spring.TestApplication;
import java.net.URI;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

class TomcatQueueTest extends ThreadQueueContract {
    @Override
    SpringApplicationBuilder createApplication(URI registry) {
        return TestApplication.builder("user-service", registry)
                .web(WebApplicationType.SERVLET)
                .properties("server.tomcat.threads.max=5", "server.tomcat.threads.min-spare=5");
    }
}
