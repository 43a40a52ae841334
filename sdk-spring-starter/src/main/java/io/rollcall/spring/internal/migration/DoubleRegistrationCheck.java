package io.rollcall.spring.internal.migration;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Logs a warning if both Rollcall and a Spring Cloud starter register the application. Nacos needs no warning, because
 * it keeps only one entry per address.
 */
public final class DoubleRegistrationCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DoubleRegistrationCheck.class);
    private static final String ZOOKEEPER = "spring.cloud.zookeeper.";
    private static final String ZOOKEEPER_STARTER =
            "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperAutoServiceRegistration";

    private DoubleRegistrationCheck() {}

    /**
     * Logs a warning for each registry in which the application is registered twice.
     *
     * @param urls the registries in which Rollcall registers this application
     */
    public static void warnIfRegisteredTwice(List<String> urls, OldSettings settings) {
        if (containsScheme(urls, "eureka") && registers(new OldEurekaClient(), settings)) {
            logWarning("eureka", "eureka.client.register-with-eureka");
        }
        if (containsScheme(urls, "consul") && registers(new OldConsulClient(), settings)) {
            logWarning("consul", "spring.cloud.consul.discovery.register");
        }
        if (containsScheme(urls, "zookeeper")
                && ClassUtils.isPresent(ZOOKEEPER_STARTER, null)
                && settings.getBoolean(ZOOKEEPER + "enabled", true)
                && settings.getBoolean(ZOOKEEPER + "discovery.enabled", true)
                && settings.getBoolean(ZOOKEEPER + "discovery.register", true)) {
            logWarning("zookeeper", ZOOKEEPER + "discovery.register");
        }
    }

    private static boolean containsScheme(List<String> urls, String scheme) {
        return urls.stream().anyMatch(url -> url.startsWith(scheme));
    }

    private static boolean registers(OldClient client, OldSettings settings) {
        return client.hasStarter() && client.isEnabled(settings) && client.registers(settings);
    }

    private static void logWarning(String scheme, String property) {
        LOG.warn(
                "Both Rollcall and the client of {} register this application. If they use the same registry, other"
                        + " callers count it as two instances. Next: set {}=false or"
                        + " rollcall.registration.enabled=false.",
                scheme,
                property);
    }
}
