package io.rollcall.spring.http;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.internal.call.BalancedService;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.util.function.SingletonSupplier;

/**
 * What the {@link RollcallBalanced} RestClients and WebClients share. Threadsafe.
 *
 * @param customizers looked up for the first call, because they may need a balanced client themselves
 */
record BalancedCalls(Rollcall rollcall, Supplier<List<AttemptCustomizer>> customizers) {
    static BalancedCalls of(Rollcall rollcall, BeanFactory beans) {
        return new BalancedCalls(
                rollcall,
                SingletonSupplier.of(() -> beans.getBeanProvider(AttemptCustomizer.class)
                        .orderedStream()
                        .toList()));
    }

    /** Returns whether {@code url} is like {@code lb://user-service}, which always names a service. */
    static boolean isByScheme(URI url) {
        return "lb".equals(url.getScheme());
    }

    /**
     * Returns whether {@code library} is a mock of Spring's tests. These see the service's name, without a registry.
     */
    static boolean isMock(Object library) {
        return library.getClass().getName().startsWith("org.springframework.test.");
    }

    Optional<BalancedService> serviceOf(URI url) {
        return (isByScheme(url) ? Optional.of(rollcall.service(url.getAuthority())) : rollcall.serviceOf(url))
                .map(BalancedService::of);
    }

    boolean hasCustomizers() {
        return !customizers.get().isEmpty();
    }

    void customize(ServiceInstance instance, HttpMethod method, URI url, HttpHeaders headers) {
        customizers.get().forEach(customizer -> customizer.customize(instance, method, url, headers));
    }
}
