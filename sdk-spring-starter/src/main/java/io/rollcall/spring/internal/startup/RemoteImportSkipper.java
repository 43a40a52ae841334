package io.rollcall.spring.internal.startup;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ResourceUtils;

/**
 * Skips imports such as {@code vault://} while {@link EarlyConfiguration} reads the application's files ahead of Spring
 * Boot. Such an import should run only once, because it may use up a credential or take a lease. Only a resolver also
 * sees the imports inside the files. In any other environment, this resolver does nothing.
 */
final class RemoteImportSkipper implements ConfigDataLocationResolver<ConfigDataResource>, Ordered {
    private static final String PROPERTY = "rollcall-internal.skip-remote-imports";

    /** Matches a prefix that is neither Spring Boot's own nor a drive letter. */
    private static final Pattern THIRD_PARTY_PREFIX = Pattern.compile("(?!(file|configtree|env):)[\\w.+-]{2,}:");

    /** The remote imports to skip. */
    enum Scope {
        NONE,
        CONFIG_SERVER,
        ALL
    }

    private final Scope scope;

    RemoteImportSkipper(Binder binder) {
        this.scope = binder.bind(PROPERTY, Scope.class).orElseGet(() -> Scope.NONE);
    }

    static void enableIn(ConfigurableEnvironment environment, Scope scope) {
        Map<String, Object> properties = Map.of(PROPERTY, scope, "spring.config.on-not-found", "ignore");
        environment.getPropertySources().addFirst(new MapPropertySource(PROPERTY, properties));
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        String value = location.getValue();
        return switch (scope) {
            case NONE -> false;
            case CONFIG_SERVER -> location.hasPrefix("configserver:");
            case ALL -> THIRD_PARTY_PREFIX.matcher(value).lookingAt() && !ResourceUtils.isUrl(value);
        };
    }

    @Override
    public List<ConfigDataResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }
}
