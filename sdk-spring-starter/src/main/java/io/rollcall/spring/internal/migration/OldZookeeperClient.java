package io.rollcall.spring.internal.migration;

import static io.rollcall.spring.internal.migration.LostSetting.ANY_VALUE;
import static io.rollcall.spring.internal.migration.LostSetting.anyValueExcept;
import static io.rollcall.spring.internal.migration.LostSetting.replacedByParameter;
import static io.rollcall.spring.internal.migration.LostSetting.replacedByProperty;

import io.rollcall.model.ServiceInstance;
import java.util.List;

/** The settings of Spring Cloud Zookeeper's discovery client. */
final class OldZookeeperClient extends UntranslatedClient {
    private static final String PREFIX = "spring.cloud.zookeeper.";
    private static final String DISCOVERY = PREFIX + "discovery.";
    private static final String CONNECT_STRING = PREFIX + "connect-string";
    private static final String NETWORKS = "rollcall.preferred-networks";

    @Override
    String scheme() {
        return "zookeeper";
    }

    @Override
    List<String> starterPackages() {
        return List.of("org/springframework/cloud/zookeeper/discovery/");
    }

    @Override
    List<LostSetting> switches() {
        return List.of(
                new LostSetting(PREFIX + "enabled", "false", "Set rollcall.enabled=false instead."),
                new LostSetting(DISCOVERY + "enabled", "false", "Set rollcall.enabled=false instead."),
                new LostSetting(DISCOVERY + "register", "false", "Set rollcall.registration.enabled=false instead."));
    }

    @Override
    List<LostSetting> lostSettings() {
        return List.of(
                replacedByParameter(DISCOVERY + "root", anyValueExcept("/services"), "prefix"),
                replacedByParameter(PREFIX + "session-timeout", ANY_VALUE, "ttl")
                        .stillUsedBy("CuratorFramework"),
                replacedByProperty(DISCOVERY + "instance-host", ANY_VALUE, PropertyTranslation.HOST),
                replacedByProperty(DISCOVERY + "instance-port", ANY_VALUE, "rollcall.instance.port"),
                new LostSetting(
                        DISCOVERY + "instance-ssl-port",
                        ANY_VALUE,
                        "rollcall.instance.secure",
                        "Set rollcall.instance.port and rollcall.instance.secure=true instead."),
                replacedByProperty(DISCOVERY + "instance-id", ANY_VALUE, "rollcall.instance.id"),
                replacedByProperty(DISCOVERY + "metadata", ANY_VALUE, "rollcall.instance.metadata"),
                replacedByProperty(DISCOVERY + "order", anyValueExcept("0"), "rollcall.discovery.order"),
                new LostSetting(
                        DISCOVERY + "initial-status",
                        anyValueExcept("UP"),
                        "The instance is UP when the application is ready. To delay that, use an ApplicationRunner."),
                new LostSetting(
                        DISCOVERY + "uri-spec",
                        anyValueExcept("{scheme}://{address}:{port}"),
                        "Set rollcall.instance.host, rollcall.instance.port and rollcall.instance.secure instead."),
                new LostSetting(
                        PREFIX + "dependencies",
                        ANY_VALUE,
                        "Call each service by its registered name, and set its headers in your client."),
                replacedByProperty(InetUtilsSettings.PREFERRED_NETWORKS, ANY_VALUE, NETWORKS),
                replacedByProperty(InetUtilsSettings.IGNORED_INTERFACES, ANY_VALUE, NETWORKS),
                replacedByProperty(InetUtilsSettings.SITE_LOCAL, "true", NETWORKS));
    }

    @Override
    List<String> urlKeys() {
        return List.of(CONNECT_STRING);
    }

    /** Returns Curator's own timeouts and retries, and the keys that matter only with {@code dependencies}. */
    @Override
    List<String> harmlessKeys() {
        return OldClient.parseKeyTable("""
                spring.cloud.zookeeper: base-sleep-time-ms block-until-connected-unit block-until-connected-wait
                    connection-timeout max-retries max-sleep-ms dependency-configurations dependency-names prefix
                """);
    }

    @Override
    void checkUrl(OldSettings settings, String url, MigrationReport report) {
        if (!url.contains(settings.getString(CONNECT_STRING, ""))) {
            report.warnAboutKey(
                    CONNECT_STRING,
                    "To use the same servers and chroot, set rollcall.registry=zookeeper://${" + CONNECT_STRING + "}.");
        }
    }

    @Override
    void checkLeftoverKeys(LeftoverKeyCheck check, ServiceInstance instance) {
        switches().forEach(setting -> check.checkSwitch(setting.key()));
        check.checkParameter(DISCOVERY + "root", "prefix", "/services");
        check.checkTls(DISCOVERY + "instance-ssl-port", instance);
    }
}
