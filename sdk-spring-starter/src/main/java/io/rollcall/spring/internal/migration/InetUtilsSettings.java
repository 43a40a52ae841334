package io.rollcall.spring.internal.migration;

import io.rollcall.spring.internal.migration.OldClient.Treatment;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.util.ClassUtils;

/**
 * Translates the {@code spring.cloud.inetutils.*} properties, which select the address to register. These properties
 * contain regular expressions that cannot be converted to CIDR ranges. Rollcall therefore lets Spring Cloud's
 * {@code InetUtils} select the address.
 */
public final class InetUtilsSettings {
    static final String PREFIX = "spring.cloud.inetutils";
    public static final String INET_UTILS = "org.springframework.cloud.commons.util.InetUtils";

    static final String IGNORED_INTERFACES = PREFIX + ".ignored-interfaces";
    static final String PREFERRED_NETWORKS = PREFIX + ".preferred-networks";
    static final String SITE_LOCAL = PREFIX + ".use-only-site-local-interfaces";

    private InetUtilsSettings() {}

    static List<String> keys(Treatment treatment) {
        return switch (treatment) {
            case APPLIED -> List.of(IGNORED_INTERFACES + ".*", PREFERRED_NETWORKS + ".*", SITE_LOCAL);
            case HARMLESS -> OldClient.parseKeyTable(PREFIX + ": default-hostname default-ip-address timeout-seconds");
            default -> List.of();
        };
    }

    static void translate(OldSettings settings, PropertyTranslation translation, MigrationReport report) {
        String key = settings.getBoolean(SITE_LOCAL, false)
                ? SITE_LOCAL
                : Stream.of(PREFERRED_NETWORKS, IGNORED_INTERFACES)
                        .filter(settings::isSet)
                        .findFirst()
                        .orElse(null);
        if (key == null || translation.choosesAddress()) {
            return;
        }
        if (ClassUtils.isPresent(INET_UTILS, null)) {
            translation.put(PropertyTranslation.HOST, SpringCloud.selectAddress(settings), key);
        } else {
            report.reject(key, null, "Set rollcall.preferred-networks, or add spring-cloud-commons to the class path.");
        }
    }

    /** Isolates the references to Spring Cloud, which may not be on the class path. */
    private static final class SpringCloud {

        static @Nullable String selectAddress(OldSettings settings) {
            InetUtilsProperties properties = new InetUtilsProperties();
            properties.setIgnoredInterfaces(settings.getList(IGNORED_INTERFACES));
            properties.setPreferredNetworks(settings.getList(PREFERRED_NETWORKS));
            properties.setUseOnlySiteLocalInterfaces(settings.getBoolean(SITE_LOCAL, false));
            try (InetUtils inetUtils = new InetUtils(properties)) {
                InetAddress address = inetUtils.findFirstNonLoopbackAddress();
                return address == null ? null : address.getHostAddress();
            }
        }
    }
}
