package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alibaba.nacos.api.PropertyKeyConst;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingMaintainFactory;
import com.alibaba.nacos.api.naming.NamingMaintainService;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RequestPattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests nacos-client 1.4, the last version that registers over HTTP. */
class NacosClientTest {

    /** The TTL is long because instances that the test registers directly send no heartbeats. */
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).token("s3cret").start();

    private final Properties properties = new Properties();
    private NamingService client;

    @BeforeEach
    void connect() throws NacosException {
        properties.setProperty(PropertyKeyConst.SERVER_ADDR, "127.0.0.1:" + registry.port());
        properties.setProperty(PropertyKeyConst.USERNAME, "any");
        properties.setProperty(PropertyKeyConst.PASSWORD, "s3cret");
        client = NamingFactory.createNamingService(properties);
    }

    @AfterEach
    void close() throws NacosException {
        client.shutDown();
        registry.close();
    }

    @Test
    void registersRenewsDiscoversChangesItsStatusAndLeaves() throws NacosException {
        registry.register(RegistrationRequest.of("users", "10.0.0.7", 9000).build());
        client.registerInstance("orders", orders());

        RegisteredInstance registeredInstance = registry.instances("orders").get(0);
        assertThat(registeredInstance.id()).isEqualTo("orders-127.0.0.1-8080");
        assertThat(registeredInstance.metadata())
                .containsEntry("version", "1.4.0")
                .containsEntry("weight", "250");
        await().until(() ->
                !registry.requests(RequestPattern.heartbeat("orders")).isEmpty());

        assertThat(client.getServerStatus()).isEqualTo("UP");
        assertThat(client.getServicesOfServer(1, 10).getData()).containsExactly("orders", "users");
        assertThat(client.selectInstances("users", true))
                .singleElement()
                .satisfies(users -> assertThat(users.toInetAddr()).isEqualTo("10.0.0.7:9000"));
        Instance discoveredInstance = client.getAllInstances("orders").get(0);
        assertThat(discoveredInstance.getWeight()).isEqualTo(2.5);
        assertThat(discoveredInstance.getMetadata())
                .containsEntry("version", "1.4.0")
                .doesNotContainKey("weight");

        NamingMaintainService maintenance = NamingMaintainFactory.createMaintainService(properties);
        Instance disabledInstance = orders();
        disabledInstance.setEnabled(false);
        maintenance.updateInstance("orders", disabledInstance);
        assertThat(registry.instances("orders").get(0).status()).isEqualTo(RegisteredStatus.DRAINING);
        maintenance.shutDown();

        client.deregisterInstance("orders", "127.0.0.1", 8080);
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void seesChangesAndRegistersAgainAfterLeaseLoss() throws NacosException {
        AtomicInteger instanceCount = new AtomicInteger(-1);
        client.subscribe(
                "users",
                event -> instanceCount.set(((NamingEvent) event).getInstances().size()));
        registry.register(RegistrationRequest.of("users", "10.0.0.7", 9000).build());
        await().until(() -> instanceCount.get() == 1);

        client.registerInstance("orders", orders());
        registry.faults().on(Operation.HEARTBEAT).loseLease().once();
        // A Nacos heartbeat contains the whole instance, so the next heartbeat restores the registration.
        await().until(() ->
                registry.requests(RequestPattern.heartbeat("orders")).size() >= 2);

        List<RegisteredInstance> orders = registry.instances("orders");
        assertThat(orders).hasSize(1);
    }

    private static Instance orders() {
        Instance instance = new Instance();
        instance.setIp("127.0.0.1");
        instance.setPort(8080);
        instance.setWeight(2.5);
        instance.setMetadata(Map.of("version", "1.4.0", "preserved.heart.beat.interval", "1000"));
        return instance;
    }
}
