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

    private static final String IGNORED = PREFIX + ".ignored-interfaces";
    private static final String PREFERRED = PREFIX + ".preferred-networks";
    private static final String SITE_LOCAL = PREFIX + ".use-only-site-local-interfaces";

    private InetUtilsSettings() {}

    static List<String> keys(Treatment treatment) {
        return switch (treatment) {
            case APPLIED -> List.of(IGNORED + ".*", PREFERRED + ".*", SITE_LOCAL);
            case HARMLESS -> OldClient.table(PREFIX + ": default-hostname default-ip-address timeout-seconds");
            default -> List.of();
        };
    }

    static void translate(OldSettings from, PropertyTranslation to) {
        String key = from.flag(SITE_LOCAL, false)
                ? SITE_LOCAL
                : Stream.of(PREFERRED, IGNORED).filter(from::isSet).findFirst().orElse(null);
        if (key == null || to.choosesAddress()) {
            return;
        }
        if (ClassUtils.isPresent(INET_UTILS, null)) {
            to.put(PropertyTranslation.HOST, SpringCloud.address(from), key);
        } else {
            to.reject(key, null, "Set rollcall.preferred-networks, or add spring-cloud-commons to the class path.");
        }
    }

    /** Isolates the references to Spring Cloud, which may not be on the class path. */
    private static final class SpringCloud {

        static @Nullable String address(OldSettings from) {
            InetUtilsProperties properties = new InetUtilsProperties();
            properties.setIgnoredInterfaces(from.list(IGNORED));
            properties.setPreferredNetworks(from.list(PREFERRED));
            properties.setUseOnlySiteLocalInterfaces(from.flag(SITE_LOCAL, false));
            try (InetUtils interfaces = new InetUtils(properties)) {
                InetAddress address = interfaces.findFirstNonLoopbackAddress();
                return address == null ? null : address.getHostAddress();
            }
        }
    }
}
