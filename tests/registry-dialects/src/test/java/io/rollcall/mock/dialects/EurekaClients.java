package io.rollcall.mock.dialects;

import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.discovery.DiscoveryClient;
import com.netflix.discovery.Jersey3DiscoveryClientOptionalArgs;
import com.netflix.discovery.shared.transport.jersey3.Jersey3TransportClientFactories;
import io.rollcall.mock.MockRegistry;
import java.util.Map;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.cloud.netflix.eureka.EurekaClientConfigBean;
import org.springframework.cloud.netflix.eureka.EurekaInstanceConfigBean;
import org.springframework.cloud.netflix.eureka.InstanceInfoFactory;

/** Creates Netflix's Eureka clients with Netflix's transport. Only the configuration uses Spring's beans. */
final class EurekaClients {
    private EurekaClients() {}

    /** Starts a client that registers an instance, renews its lease, and polls for changes every 3 s. */
    static DiscoveryClient start(MockRegistry registry, String path, String app, int port) {
        EurekaInstanceConfigBean instance = new EurekaInstanceConfigBean(new InetUtils(new InetUtilsProperties()));
        instance.setAppname(app);
        instance.setVirtualHostName(app);
        instance.setSecureVirtualHostName(app);
        instance.setInstanceId("localhost:" + app + ":" + port);
        instance.setHostname("localhost");
        instance.setIpAddress("127.0.0.1");
        instance.setNonSecurePort(port);
        instance.setInstanceEnabledOnit(true);
        instance.setLeaseRenewalIntervalInSeconds(3);
        instance.setLeaseExpirationDurationInSeconds(60);
        instance.setMetadataMap(Map.of("version", "1.4.0", "zone", "eu-1a"));

        EurekaClientConfigBean client = new EurekaClientConfigBean();
        client.setServiceUrl(Map.of("defaultZone", registry.uri() + path));
        // This interval is also the request timeout.
        client.setRegistryFetchIntervalSeconds(3);
        client.setInitialInstanceInfoReplicationIntervalSeconds(0);
        client.setInstanceInfoReplicationIntervalSeconds(1);
        client.setFilterOnlyUpInstances(false);
        return new DiscoveryClient(
                new ApplicationInfoManager(
                        instance,
                        new InstanceInfoFactory().create(instance),
                        new ApplicationInfoManager.OptionalArgs()),
                client,
                Jersey3TransportClientFactories.getInstance(),
                new Jersey3DiscoveryClientOptionalArgs());
    }
}
