package io.rollcall.spring.load;

import io.rollcall.spring.SmallApplication;
import java.net.URI;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jetty.servlet.JettyServletWebServerFactory;
import org.springframework.context.support.GenericApplicationContext;

class JettyQueueTest extends ThreadQueueContract {
    @Override
    SpringApplicationBuilder createApplication(URI registry) {
        JettyServletWebServerFactory jetty = new JettyServletWebServerFactory();
        jetty.setThreadPool(new QueuedThreadPool(7, 7));
        jetty.setAcceptors(1);
        jetty.setSelectors(1);
        return SmallApplication.builder("user-service", registry)
                .web(WebApplicationType.SERVLET)
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(JettyServletWebServerFactory.class, () -> jetty));
    }
}
