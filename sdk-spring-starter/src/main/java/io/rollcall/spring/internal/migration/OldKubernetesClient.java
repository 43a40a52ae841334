package io.rollcall.spring.internal.migration;

import static io.rollcall.spring.internal.migration.LostSetting.ANY_VALUE;
import static io.rollcall.spring.internal.migration.LostSetting.anyValueExcept;
import static io.rollcall.spring.internal.migration.LostSetting.replacedByParameter;
import static io.rollcall.spring.internal.migration.LostSetting.replacedByProperty;

import io.rollcall.registry.internal.text.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.ClassPathResource;

/** The settings of Spring Cloud Kubernetes' discovery client and load balancer. */
final class OldKubernetesClient extends UntranslatedClient {
    private static final String PREFIX = "spring.cloud.kubernetes.";
    private static final String DISCOVERY = PREFIX + "discovery.";
    private static final String SERVICE_LABELS = DISCOVERY + "service-labels";
    private static final String FILTER = DISCOVERY + "filter";
    private static final String NAMESPACE = PREFIX + "client.namespace";
    private static final String NAMESPACE_FILE = "/var/run/secrets/kubernetes.io/serviceaccount/namespace";
    private static final List<String> LOCATORS = List.of(
            "spring.cloud.gateway.discovery.locator.", "spring.cloud.gateway.server.webflux.discovery.locator.");
    /** Matches a use of the metadata, except for the keys that Rollcall's own labels set. */
    private static final String LABEL = "metadata(?![\\w.]*\\W+(env|lane|version)\\W)";
    /** Matches {@code metadata['a'] != 'b'}, {@code metadata['a'] == null} and {@code !metadata.containsKey('a')}. */
    private static final Pattern EXCLUDED_METADATA =
            Pattern.compile(LABEL + "[^\\s=!]*\\s*(!=\\s*['\"]|==\\s*null)|![^=&|]*" + LABEL);
    /** Matches the text of a configuration file with keys below {@code spring.cloud.kubernetes}. */
    private static final Pattern OLD_KEYS = Pattern.compile("(?s)cloud\\.kubernetes|cloud:.*\\skubernetes[.:]");

    private static final String PROFILE_ADVICE = "Unlike Spring Cloud Kubernetes, Rollcall does not activate that"
            + " profile. Keep the file, and add kubernetes to SPRING_PROFILES_ACTIVE.";
    private static final String NAMESPACE_ADVICE = "Call a service in another namespace as name.namespace.";
    private static final String PORT_ADVICE = "Give each Service with several ports the label primary-port-name.";
    private static final String SERVER_ADVICE =
            "Rollcall calls the API server that rollcall.registry names. See docs/registries/kubernetes.md.";

    @Override
    String scheme() {
        return "kubernetes";
    }

    @Override
    List<String> starterPackages() {
        return List.of(
                "org/springframework/cloud/kubernetes/client/discovery/",
                "org/springframework/cloud/kubernetes/fabric8/discovery/",
                "org/springframework/cloud/kubernetes/discovery/");
    }

    @Override
    List<LostSetting> switches() {
        return List.of(
                new LostSetting(PREFIX + "enabled", "false", "Set rollcall.enabled=false instead."),
                new LostSetting(DISCOVERY + "enabled", "false", "Set rollcall.enabled=false instead."),
                new LostSetting(
                        PREFIX + "loadbalancer.enabled",
                        "false",
                        "To keep Spring's balancer, set rollcall.loadbalancer.enabled=false."));
    }

    @Override
    List<LostSetting> lostSettings() {
        return List.of(
                replacedByParameter(NAMESPACE, ANY_VALUE, "namespace").stillUsedBy("the ConfigMap and Secret support"),
                new LostSetting(
                        PREFIX + "client.master-url", anyValueExcept("https://kubernetes.default.svc"), SERVER_ADVICE),
                new LostSetting(DISCOVERY + "discovery-server-url", ANY_VALUE, SERVER_ADVICE),
                new LostSetting(DISCOVERY + "all-namespaces", "true", NAMESPACE_ADVICE),
                new LostSetting(DISCOVERY + "namespaces", ANY_VALUE, NAMESPACE_ADVICE),
                new LostSetting(DISCOVERY + "primary-port-name", ANY_VALUE, null, "port", PORT_ADVICE),
                new LostSetting(
                        DISCOVERY + "known-secure-ports",
                        ANY_VALUE,
                        "rollcall.service-tls.secure-services",
                        "Calls may now use plain text. List the services in rollcall.service-tls.secure-services."),
                new LostSetting(
                        DISCOVERY + "include-not-ready-addresses",
                        "true",
                        "Set publishNotReadyAddresses in the Service."),
                new LostSetting(
                        DISCOVERY + "include-external-name-services",
                        "true",
                        "Call such a Service by its full DNS name."),
                new LostSetting(
                        DISCOVERY + "metadata",
                        ANY_VALUE,
                        "Only Service labels with the prefix rollcall.io/ become metadata."),
                replacedByProperty(DISCOVERY + "order", anyValueExcept("0"), "rollcall.discovery.order"),
                new LostSetting(
                        PREFIX + "loadbalancer.mode",
                        "service",
                        "Rollcall calls the pods. To call a Service's address, use a client without load balancing."),
                new LostSetting(PREFIX + "loadbalancer.port-name", anyValueExcept("http"), null, "port", PORT_ADVICE));
    }

    @Override
    List<String> urlKeys() {
        return List.of(SERVICE_LABELS, FILTER);
    }

    @Override
    List<String> harmlessKeys() {
        return OldClient.parseKeyTable("""
                spring.cloud.kubernetes.discovery: cache-loading-timeout-seconds filter-instance-methods-enabled
                    use-endpoint-slices wait-cache-ready
                spring.cloud.kubernetes.loadbalancer: cluster-domain
                """);
    }

    /**
     * Returns {@code url} with the old client's choice of the port {@code https} before {@code http}. Keys for
     * ConfigMaps, Secrets or leader election do not show that the application used that client, and it may not trust
     * the certificates at that port.
     */
    static String completeUrl(OldSettings settings, String url) {
        boolean usedHttps = Stream.of("discovery", "loadbalancer", "client")
                        .anyMatch(key -> settings.isSet(PREFIX + key))
                && settings.getBoolean(DISCOVERY + "enabled", true)
                && settings.getString(DISCOVERY + "primary-port-name", "https").equalsIgnoreCase("https");
        if (!url.startsWith("kubernetes") || !usedHttps || hasParameter(url, "prefer-https")) {
            return url;
        }
        // The parameter comes first, because Spring may have cut this URL at a comma in its selector.
        return url.contains("?") ? url.replaceFirst("\\?", "?prefer-https=true&") : url + "?prefer-https=true";
    }

    @Override
    void checkUrl(OldSettings settings, String url, MigrationReport report) {
        if (hasParameter(url, "selector")) {
            // A selector can replace the labels exactly, but the expression may have hidden more Services.
            report.warnAbout(
                    new LostSetting(FILTER, "(?s).*", "Check that the URL's selector hides the same Services."));
            return;
        }
        LOCATORS.forEach(locator -> checkLocator(settings, locator, url, report));
        String selector = settings.getMap(SERVICE_LABELS).entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .sorted()
                .collect(Collectors.joining(","));
        if (!selector.isEmpty()) {
            report.reject(
                    SERVICE_LABELS,
                    null,
                    "A gateway would publish every Service. Use the registry URL " + addSelector(url, selector)
                            + " instead.");
        }
        report.rejectIfSet(
                FILTER,
                null,
                "A gateway would publish every Service. Give a new label to the Services that the expression accepts,"
                        + " and use a registry URL such as " + addSelector(url, "expose=true") + " instead.");
    }

    /** Plain labels are not metadata, so an expression that excludes a label now accepts every Service. */
    private static void checkLocator(OldSettings settings, String locator, String url, MigrationReport report) {
        String expression = settings.getString(locator + "include-expression", "");
        if (settings.getBoolean(locator + "enabled", false)
                && EXCLUDED_METADATA.matcher(expression).find()) {
            report.reject(
                    locator + "include-expression",
                    null,
                    "Only labels with the prefix rollcall.io/ are metadata, so the gateway may publish every Service."
                            + " Use a registry URL such as " + addSelector(url, "internal!=true") + " instead.");
        }
    }

    @Override
    void checkPod(ConfigurableEnvironment environment, String url, MigrationReport report) {
        if (CloudPlatform.KUBERNETES.isActive(environment)) {
            checkNamespace(OldSettings.of(environment), url, report);
            checkProfile(environment, report);
        }
    }

    private static void checkNamespace(OldSettings settings, String url, MigrationReport report) {
        String namespace = settings.getString(NAMESPACE);
        Path file = Path.of(settings.getString(PREFIX + "client.service-account-namespace-path", NAMESPACE_FILE));
        if (namespace != null
                && !settings.getBoolean(DISCOVERY + "all-namespaces", false)
                && !settings.isSet(DISCOVERY + "namespaces")
                && !hasParameter(url, "namespace")
                && Files.isReadable(file)
                && !TextFile.read(NAMESPACE, file, 1 << 10).strip().equals(namespace.strip())) {
            report.reject(
                    NAMESPACE,
                    null,
                    "Calls would go to the pod's own namespace. Add namespace=" + namespace
                            + " to the registry's URL.");
        }
    }

    /** Projects that never used Spring Cloud Kubernetes also have such a file, so only its keys make this an error. */
    private static void checkProfile(ConfigurableEnvironment environment, MigrationReport report) {
        for (String extension : List.of("properties", "yaml", "yml")) {
            String file = "application-kubernetes." + extension;
            String text = readResource(file) + readResource("config/" + file);
            boolean isImported = environment.getPropertySources().stream()
                    .anyMatch(source -> source.getName().contains(file));
            if (text.isEmpty() || isImported || environment.matchesProfiles("kubernetes")) {
                continue;
            }
            if (OLD_KEYS.matcher(text).find() || OldSettings.of(environment).isSet("spring.cloud.kubernetes")) {
                report.reject(file, null, PROFILE_ADVICE);
            } else {
                report.warnAboutKey(file, PROFILE_ADVICE);
            }
        }
    }

    private static String readResource(String path) {
        try {
            return new ClassPathResource(path).getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException missing) {
            return "";
        }
    }

    /** Returns {@code url} with the selector, and without credentials. */
    private static String addSelector(String url, String selector) {
        String query = PropertyTranslation.buildQuery(Map.of("selector", List.of(selector)));
        return url.replaceFirst("//[^?]*@", "//").replaceFirst("///$", "")
                + (url.contains("?") ? query.replace('?', '&') : query);
    }
}
