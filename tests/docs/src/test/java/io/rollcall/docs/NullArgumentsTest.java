package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ForwardingChannelBuilder2;
import io.grpc.ManagedChannelBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.Bulkhead;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.RequestPattern;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.security.Tls;
import io.rollcall.relay.Relay;
import io.rollcall.rules.CallerIdentity;
import io.rollcall.rules.RuleWatcher;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

/**
 * Passes null to each parameter of the public builders and factories. The exception must name the parameter. For its
 * first parameter, a method may give its own name instead, which is the name of the setting.
 */
@Tag("extended")
class NullArgumentsTest {
    private static final Pattern API_TYPE = Pattern.compile("(?:class|interface|record) (io\\.rollcall\\S+)");

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @AutoClose
    private final Rollcall rollcall = Rollcall.connect("static:users=127.0.0.1:1");

    private final List<String> problems = new ArrayList<>();

    @Test
    void buildersRejectNull() throws Exception {
        List<Object> builders = newBuilders();
        assertThat(apiTypes())
                .filteredOn(type -> type.getName().endsWith("Builder"))
                .isNotEmpty()
                .allMatch(type -> builders.stream().anyMatch(type::isInstance), "is in newBuilders()");

        for (Object builder : builders) {
            for (Method method : builder.getClass().getDeclaredMethods()) {
                if (!Modifier.isStatic(method.getModifiers()) && createsObject(method)) {
                    checkParameters(builder, method);
                }
            }
        }
        checkParameters(Subset.all(), Subset.class.getMethod("and", Subset.class));

        assertThat(problems).isEmpty();
    }

    @Test
    void factoriesRejectNull() throws Exception {
        for (Class<?> type : apiTypes()) {
            for (Method method : type.getDeclaredMethods()) {
                if (Modifier.isStatic(method.getModifiers()) && createsObject(method)) {
                    checkParameters(null, method);
                }
            }
        }

        assertThat(problems).isEmpty();
    }

    private List<Object> newBuilders() {
        RequestMatch condition = RequestMatch.header("x-user").is("a");
        List<Object> builders = new ArrayList<>(List.of(
                Rollcall.builder(),
                LoadBalancer.builder("users"),
                ServicePolicy.builder(),
                Bulkhead.builder(),
                Locality.builder(),
                OutlierDetection.builder(),
                RetryPolicy.builder(),
                SlowStart.builder(),
                Subset.metadata("shard"),
                RequestMatch.header("x-user"),
                condition,
                Route.when(condition),
                Route.split(),
                RequestContext.keyed("key"),
                CallRequest.idempotent("get"),
                ServiceInstance.named("users"),
                RegistrationOptions.builder(),
                Tls.builder(),
                ServiceView.builder("users"),
                BackendContext.of(TimeSource.system(), Duration.ofSeconds(1)),
                BackendContext.builder(TimeSource.system(), Duration.ofSeconds(1)),
                RuleWatcher.builder(Path.of("rules.yaml")),
                CallerIdentity.unknown(),
                Relay.to(Rollcall.builder()),
                MockRegistry.builder(),
                registry.upstream("users"),
                registry.faults().on(),
                RegistrationRequest.of("users", "127.0.0.1", 1),
                RequestPattern.query("users")));
        Strategies.peakEwma(builders::add);
        Relay.to(Rollcall.builder()).server(builders::add);
        return builders;
    }

    /** Returns the API's types, except for those that need optional libraries or that only Spring creates. */
    private static List<Class<?>> apiTypes() throws IOException {
        return API_TYPE.matcher(Files.readString(Path.of("../../docs/reference/api.txt")))
                .results()
                .map(match -> match.group(1))
                .filter(name -> !name.matches("io\\.rollcall\\.(spring|registry\\.test)\\..*"))
                .<Class<?>>map(name -> ClassUtils.resolveClassName(name, null))
                .toList();
    }

    private static boolean createsObject(Method method) {
        Class<?> result = method.getReturnType();
        return Modifier.isPublic(method.getModifiers())
                && !method.isSynthetic()
                && result.getName().matches("io\\.(rollcall|grpc)\\..*")
                && !result.isEnum()
                && !Throwable.class.isAssignableFrom(result);
    }

    private void checkParameters(@Nullable Object target, Method method) throws Exception {
        Parameter[] parameters = method.getParameters();
        for (int i = 0; i < parameters.length; i++) {
            Class<?> type = parameters[i].getType();
            if (!type.isPrimitive() && !parameters[i].getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                checkArgument(target, method, i, null);
            }
            if (type == String[].class) {
                checkArgument(target, method, i, new String[] {null});
            }
        }
    }

    private void checkArgument(@Nullable Object target, Method method, int index, @Nullable Object value)
            throws Exception {
        Object[] arguments = new Object[method.getParameterCount()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = i == index ? value : sampleOf(method.getParameterTypes()[i]);
        }
        String name = method.getParameters()[index].getName();
        String description = method + " with null " + (value == null ? "as " : "in ") + name;
        try {
            method.invoke(target, arguments);
            problems.add(description + ": accepted");
        } catch (InvocationTargetException e) {
            String message = String.valueOf(e.getCause().getMessage());
            boolean isNamed = message.matches("(\\w+: )?" + name) || (index == 0 && message.equals(method.getName()));
            if (!(e.getCause() instanceof NullPointerException) || !isNamed) {
                problems.add(description + ": " + e.getCause());
            }
        }
    }

    /** Returns a valid argument, or null for other classes, which suffices if they are checked later. */
    private @Nullable Object sampleOf(Class<?> type) throws Exception {
        return Stream.of(
                        "users",
                        200,
                        1L,
                        0.5,
                        true,
                        List.of(),
                        Map.of(),
                        Duration.ofSeconds(1),
                        Path.of("file"),
                        URI.create("http://127.0.0.1:1"),
                        SSLContext.getDefault(),
                        TimeSource.system(),
                        rollcall,
                        ServicePolicy.defaults(),
                        Subset.all(),
                        CallerIdentity.unknown(),
                        ServiceSnapshot.Source.NONE,
                        ServiceSnapshot.of("users", List.of()),
                        new SimpleMeterRegistry(),
                        new UnusedChannelBuilder())
                .filter(sample -> ClassUtils.isAssignableValue(type, sample))
                .findFirst()
                .orElseGet(() -> type.isInterface()
                        ? Proxy.newProxyInstance(
                                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null)
                        : null);
    }

    /** A real builder would need a transport on the class path. */
    private static final class UnusedChannelBuilder extends ForwardingChannelBuilder2<UnusedChannelBuilder> {
        @Override
        protected ManagedChannelBuilder<?> delegate() {
            throw new UnsupportedOperationException();
        }
    }
}
