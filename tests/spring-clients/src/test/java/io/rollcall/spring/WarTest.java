package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import java.nio.file.Path;
import java.util.Set;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.context.support.WebApplicationContextUtils;

/** Tests an application that is deployed to an external servlet container. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class WarTest {

    @TempDir
    private Path folder;

    @Test
    void registersWithTheConfiguredPort() throws Exception {
        try (MockRegistry registry = MockRegistry.start()) {
            Tomcat server = deploy("rollcall.registry=" + registry.uri(), "server.port=8443");

            await().until(() -> registry.instances("orders").size() == 1);

            assertThat(registry.instances("orders"))
                    .extracting(RegisteredInstance::port)
                    .containsExactly(8443);
            server.stop();
            server.destroy();
        }
    }

    @Test
    void warnsIfNoPortIsConfigured(CapturedOutput output) throws Exception {
        Tomcat server = deploy("rollcall.registry=http://localhost:9");

        assertThat(output).containsPattern("WARN.*not registered.*no port.*rollcall\\.instance\\.port");
        server.stop();
        server.destroy();
    }

    private Tomcat deploy(String... properties) throws Exception {
        Tomcat server = new Tomcat();
        server.setBaseDir(folder.toString());
        server.setPort(0);
        Context war = server.addContext("", null);
        war.addServletContainerInitializer(
                (classes, context) -> new SpringBootServletInitializer() {
                    @Override
                    protected SpringApplicationBuilder configure(SpringApplicationBuilder builder) {
                        return builder.sources(SmallApplication.class)
                                .properties("spring.application.name=orders", "rollcall.drain-delay=0s")
                                .properties(properties);
                    }
                }.onStartup(context),
                Set.of());
        server.start();
        WebApplicationContext app =
                WebApplicationContextUtils.getRequiredWebApplicationContext(war.getServletContext());
        assertThat(app.getBean(Rollcall.class)).isNotNull();
        return server;
    }
}
