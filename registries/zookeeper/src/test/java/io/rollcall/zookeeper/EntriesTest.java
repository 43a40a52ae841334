package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceProvider;
import org.apache.curator.x.discovery.UriSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.cloud.zookeeper.discovery.ZookeeperDiscoveryClient;
import org.springframework.cloud.zookeeper.discovery.ZookeeperDiscoveryProperties;
import org.springframework.cloud.zookeeper.discovery.ZookeeperInstance;
import org.springframework.cloud.zookeeper.discovery.dependency.ZookeeperDependencies;
import org.springframework.cloud.zookeeper.serviceregistry.ServiceInstanceRegistration;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistry;

/** Tests that Rollcall, Curator and Spring Cloud Zookeeper can read each other's entries. */
@Tag("process")
class EntriesTest {
    @RegisterExtension
    static final ZookeeperServer ZOOKEEPER = ZookeeperServer.start();

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final CuratorFramework curator = closeAfterTest(
            CuratorFrameworkFactory.newClient(ZOOKEEPER.address(), 10_000, 10_000, new RetryOneTime(100)));

    EntriesTest() {
        curator.start();
    }

    private <T extends AutoCloseable> T closeAfterTest(T closeable) {
        resources.push(closeable);
        return closeable;
    }

    @AfterEach
    void disconnect() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private RegistryBackend backend(String format) {
        return closeAfterTest(new ZookeeperRegistryProvider()
                .create(
                        ZOOKEEPER.uri("?format=" + format),
                        BackendContext.of(TimeSource.system(), Duration.ofSeconds(10))));
    }

    private <T> ServiceDiscovery<T> discovery(Class<T> payload) throws Exception {
        ServiceDiscovery<T> discovery = closeAfterTest(ServiceDiscoveryBuilder.builder(payload)
                .client(curator)
                .basePath("/services")
                .build());
        discovery.start();
        return discovery;
    }

    private ZookeeperDiscoveryClient spring() throws Exception {
        return new ZookeeperDiscoveryClient(
                discovery(ZookeeperInstance.class),
                new ZookeeperDependencies(),
                new ZookeeperDiscoveryProperties(closeAfterTest(new InetUtils(new InetUtilsProperties()))));
    }

    private static ServiceInstance.Builder users() {
        return ServiceInstance.named("users")
                .id("u-1")
                .host("2001:db8::7")
                .port(8443)
                .secure(true)
                .zone("eu-1a");
    }

    private static ServiceView users(RegistryBackend backend) {
        return backend.fetch("users", null).orElseThrow();
    }

    /** Waits for the instances, because Curator deregisters and registers again when it connects. */
    private List<ServiceInstance> awaitUsers(int count) {
        RegistryBackend backend = backend("spring");
        return await().until(() -> users(backend).instances(), instances -> instances.size() == count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring", "curator"})
    void springCloudFindsOurInstances(String format) throws Exception {
        backend(format).register(users().build());

        assertThat(spring().getServices()).containsExactly("users");
        assertThat(spring().getInstances("users")).singleElement().satisfies(instance -> {
            assertThat(instance.getHost()).isEqualTo("2001:db8::7");
            assertThat(instance.getPort()).isEqualTo(8443);
            assertThat(instance.isSecure()).isTrue();
            assertThat(instance.getUri()).hasToString("https://[2001:db8::7]:8443");
            if (format.equals("spring")) {
                assertThat(instance.getMetadata())
                        .containsEntry("zone", "eu-1a")
                        .containsEntry("instance_status", "UP");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Void.class, Map.class, ZookeeperInstance.class})
    void curatorsClientsOfAnyPayloadFindOurInstances(Class<?> payload) throws Exception {
        RegistryBackend backend = backend("curator");
        backend.register(users().build());
        ServiceDiscovery<?> discovery = discovery(payload);

        assertThat(discovery.queryForInstances("users")).singleElement().satisfies(instance -> {
            assertThat(instance.getId()).isEqualTo("u-1");
            assertThat(instance.getSslPort()).isEqualTo(8443);
            assertThat(instance.buildUriSpec()).isEqualTo("https://[2001:db8::7]:8443");
        });
        try (ServiceProvider<?> provider =
                discovery.serviceProviderBuilder().serviceName("users").build()) {
            provider.start();
            assertThat(provider.getInstance()).isNotNull();
        }
        backend.renew(users().status(InstanceStatus.DRAINING).build());
        try (ServiceProvider<?> provider =
                discovery.serviceProviderBuilder().serviceName("users").build()) {
            provider.start();
            assertThat(provider.getInstance()).as("while it drains").isNull();
        }
    }

    @Test
    void instancesOfSpringCloudAreFound() throws Exception {
        ServiceDiscovery<ZookeeperInstance> discovery = discovery(ZookeeperInstance.class);
        try (ZookeeperServiceRegistry registry = new ZookeeperServiceRegistry(discovery)) {
            for (String status : new String[] {"UP", "OUT_OF_SERVICE"}) {
                registry.register(ServiceInstanceRegistration.builder()
                        .name("users")
                        .id(status)
                        .address("10.0.0.1")
                        .port(8080)
                        .payload(new ZookeeperInstance(
                                "users-1", "users", Map.of("version", "1.4.0", "instance_status", status)))
                        .defaultUriSpec()
                        .build());
            }

            assertThat(awaitUsers(2))
                    .allSatisfy(instance -> {
                        assertThat(instance.authority()).isEqualTo("10.0.0.1:8080");
                        assertThat(instance.metadata()).containsOnly(Map.entry("version", "1.4.0"));
                    })
                    .extracting(instance -> instance.id() + " " + instance.status())
                    .containsExactlyInAnyOrder("UP UP", "OUT_OF_SERVICE DRAINING");
        }
    }

    @Test
    void instancesOfCuratorAreFound() throws Exception {
        ServiceDiscovery<Map<String, String>> discovery = discovery(stringMapType());
        discovery.registerService(org.apache.curator.x.discovery.ServiceInstance.<Map<String, String>>builder()
                .name("users")
                .id("a b")
                .address("10.0.0.1")
                .port(80)
                .sslPort(8443)
                .uriSpec(new UriSpec("{scheme}://{address}:{ssl-port}"))
                .payload(Map.of("zone", "eu-1a"))
                .build());

        assertThat(awaitUsers(1)).singleElement().satisfies(instance -> {
            assertThat(instance.id()).startsWith("a-b.");
            assertThat(instance.port()).isEqualTo(8443);
            assertThat(instance.secure()).isTrue();
            assertThat(instance.zone()).isEqualTo("eu-1a");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring", "curator"})
    void dubbosInstancesAreFoundAndNothingIsRegisteredBesideThem(String format) {
        ZOOKEEPER.put("/services/users/10.0.0.1:20880", """
                {"name":"users","id":"10.0.0.1:20880","address":"10.0.0.1","port":20880,"sslPort":null,"payload":
                {"@class":"org.apache.dubbo.registry.zookeeper.ZookeeperInstance","id":"10.0.0.1:20880","name":"users",
                "metadata":{"dubbo.endpoints":"[{\\"port\\":20880,\\"protocol\\":\\"dubbo\\"}]","dubbo.metadata.revision":"1"}},
                "registrationTimeUTC":1766390400000,"serviceType":"DYNAMIC","uriSpec":null}""");
        RegistryBackend backend = backend(format);

        assertThat(users(backend).instances())
                .extracting(ServiceInstance::authority)
                .containsExactly("10.0.0.1:20880");
        assertThatThrownBy(() -> backend.register(users().build()))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("registering users/u-1 failed: Dubbo")
                .hasMessageContaining("prefix=");
        assertThat(ZOOKEEPER.list("/services/users")).containsExactly("10.0.0.1:20880");

        backend(format + "&prefix=/rollcall").register(users().build());
        assertThat(ZOOKEEPER.list("/rollcall/users")).containsExactly("u-1");
    }

    @SuppressWarnings("unchecked")
    private static Class<Map<String, String>> stringMapType() {
        return (Class<Map<String, String>>) (Class<?>) Map.class;
    }

    @Test
    void dropsOnlyInvalidEntries() {
        RegistryBackend backend = backend("spring");
        backend.register(users().build());
        ZOOKEEPER.put("/services/users/garbage", "{\"name\":");
        ZOOKEEPER.put("/services/users/nowhere", "{\"address\":\"0.0.0.0\",\"port\":80}");
        ZOOKEEPER.put("/services/users/empty", "");
        ZOOKEEPER.put("/services/users/stolen", ZOOKEEPER.get("/services/users/u-1"));
        ZOOKEEPER.put("/services/users/large", "x".repeat(1_000_000));
        ZOOKEEPER.put(
                "/services/users/strange",
                "{\"address\":\"10.0.0.9\",\"port\":80,\"payload\":{\"@class\":\"no.Such\"}}");
        ZOOKEEPER.put("/services/users/strange/below", "{}");

        ServiceView view = users(backend);

        assertThat(view.instances()).extracting(ServiceInstance::id).containsExactlyInAnyOrder("u-1", "strange");
        assertThat(view.invalidEntries())
                .extracting(InvalidEntry::id)
                .containsExactlyInAnyOrder("garbage", "nowhere", "empty", "stolen", "large");
    }
}
