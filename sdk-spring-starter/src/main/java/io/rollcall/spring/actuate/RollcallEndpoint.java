package io.rollcall.spring.actuate;

import io.rollcall.Rollcall;
import io.rollcall.model.RequestContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.spring.internal.config.PolicyManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/**
 * An Actuator endpoint that exposes the state of Rollcall. {@code /actuator/rollcall} shows the application's
 * registrations, the watched services and the state of the rule file. {@code /actuator/rollcall/explain/{service}}
 * shows which instance would receive a request, and why other instances are excluded.
 *
 * <p>The endpoint waits for the registry only on the first lookup of a service. The endpoint never exposes credentials.
 *
 * @since 0.1
 */
@Endpoint(id = "rollcall")
public final class RollcallEndpoint {
    private static final String EXPLAIN = "explain";

    private final Rollcall rollcall;
    private final @Nullable PolicyManager policies;

    /**
     * Creates the endpoint.
     *
     * @param policies the policies, or null if the application defines a custom {@link Rollcall} bean
     */
    RollcallEndpoint(Rollcall rollcall, @Nullable PolicyManager policies) {
        this.rollcall = rollcall;
        this.policies = policies;
    }

    /** Returns the registrations, the watched services and the state of the rule file. */
    @ReadOperation
    public Map<String, Object> state() {
        Map<String, Object> state = new LinkedHashMap<>();
        state.put(
                "registrations",
                rollcall.registrations().stream()
                        .map(ActuatorViews::registration)
                        .toList());
        state.put(
                "services",
                rollcall.watchedServices().stream()
                        .map(name -> ActuatorViews.service(rollcall.service(name)))
                        .toList());
        if (policies != null) {
            policies.rulesLocation().ifPresent(location -> state.put("rules", describeRules(location, policies)));
        }
        return state;
    }

    private static Map<String, Object> describeRules(String location, PolicyManager policies) {
        Map<String, Object> rules = new LinkedHashMap<>();
        rules.put("location", location);
        policies.problem().ifPresent(problem -> rules.put("problem", problem));
        return rules;
    }

    /**
     * Explains which instance would be selected for a request.
     *
     * @param view the path segment, which must be {@code explain}
     * @param key the request's hash key, or null
     * @param attribute the request attributes in the form {@code name=value}, such as {@code x-canary=true}, or null
     * @return the explanation, or null (HTTP 404) if the view or the service is unknown
     */
    @ReadOperation
    @SuppressWarnings("deprecation") // Spring Boot 3 needs this annotation to treat a parameter as optional.
    public @Nullable Map<String, Object> explain(
            @Selector String view,
            @Selector String service,
            @org.springframework.lang.Nullable String key,
            @org.springframework.lang.Nullable List<String> attribute) {
        if (!view.equals(EXPLAIN) || !serviceExists(service)) {
            return null;
        }
        RequestContext request = parseRequest(key, attribute == null ? List.of() : attribute);
        try {
            return ActuatorViews.explanation(rollcall.service(service).explain(request));
        } catch (RegistryException e) {
            return Map.of("service", service, "error", String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns whether the service exists. Without this check, a request with a mistyped name would make Rollcall start
     * to watch a service that does not exist.
     */
    private boolean serviceExists(String service) {
        if (rollcall.watchedServices().contains(service)) {
            return true;
        }
        try {
            return rollcall.services().contains(service);
        } catch (RegistryException e) {
            return false;
        }
    }

    private static RequestContext parseRequest(@Nullable String key, List<String> attributes) {
        RequestContext.Attributes request = null;
        for (String attribute : attributes) {
            int separatorIndex = attribute.indexOf('=');
            if (separatorIndex < 1) {
                throw new InvalidEndpointRequestException(
                        "attribute: \"" + attribute + "\" (expected: name=value)", "attribute is not name=value");
            }
            String name = attribute.substring(0, separatorIndex);
            String value = attribute.substring(separatorIndex + 1);
            request = request == null ? RequestContext.of(name, value) : request.and(name, value);
        }
        if (key == null) {
            return request == null ? RequestContext.empty() : request;
        }
        return request == null ? RequestContext.keyed(key) : request.key(key);
    }
}
