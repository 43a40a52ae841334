package io.rollcall.eureka;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.EurekaProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Spring Cloud Netflix and Rollcall applications that share one server. */
@Tag("process")
class SpringCloudNetflixTest {

    @RegisterExtension
    static final EurekaProcess EUREKA = EurekaProcess.shared();

    @Test
    void bothFindEachOther() {
        try (EurekaProcess spring = EurekaProcess.startApplication("users", EUREKA);
                Rollcall rollcall = Rollcall.connect(EUREKA.uri())) {
            ServiceInstance users = rollcall.service("users")
                    .awaitInstances(1, AWAIT_TIMEOUT)
                    .instances()
                    .get(0);
            assertThat(users.authority()).isEqualTo("127.0.0.1:" + spring.uri().getPort());

            Registration orders = rollcall.register(
                    ServiceInstance.named("orders").host("127.0.0.1").port(8080).build());
            await().until(() -> spring.discoverInstances("orders").contains("http://127.0.0.1:8080"));

            orders.close();
            await().until(() -> spring.discoverInstances("orders").isEmpty());
        }
    }
}
