package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.registry.security.Tls;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BuilderMisuseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Test
    void everyBuilderMethodRejectsNullAndNamesItself() {
        Stream.of(
                        Rollcall.builder(),
                        ServicePolicy.builder(),
                        RetryPolicy.builder(),
                        OutlierDetection.builder(),
                        SlowStart.builder(),
                        Locality.builder(),
                        LoadBalancer.builder("users"),
                        ServiceInstance.named("users"),
                        RegistrationOptions.builder(),
                        Tls.builder())
                .forEach(builder -> Stream.of(builder.getClass().getMethods())
                        .filter(method -> method.getReturnType() == builder.getClass() && forbidsNull(method))
                        .forEach(method -> assertThatThrownBy(
                                        () -> method.invoke(builder, new Object[method.getParameterCount()]),
                                        "%s",
                                        method)
                                .cause()
                                .as("%s", method)
                                .hasMessageStartingWith(method.getName())));
    }

    private static boolean forbidsNull(Method method) {
        return method.getParameterCount() > 0
                && Arrays.stream(method.getParameterTypes()).noneMatch(Class::isPrimitive)
                && !method.getAnnotatedParameterTypes()[0].isAnnotationPresent(Nullable.class);
    }

    @Test
    void serviceInheritsDefaultPolicyInEitherOrder() {
        ServicePolicies defaultsFirst = Rollcall.builder()
                .defaultPolicy(policy ->
                        policy.timeout(TIMEOUT).retry(retry -> retry.attempts(5).budget(1)))
                .service("users", policy -> policy.strategy("peak-ewma"))
                .service("users", policy -> policy.retry(retry -> retry.attempts(2)))
                .policies();
        ServicePolicies defaultsLast = Rollcall.builder()
                .service("users", policy -> policy.strategy("peak-ewma"))
                .service("users", policy -> policy.retry(retry -> retry.attempts(2)))
                .defaultPolicy(policy ->
                        policy.timeout(TIMEOUT).retry(retry -> retry.attempts(5).budget(1)))
                .policies();

        assertThat(defaultsLast).isEqualTo(defaultsFirst);
        assertThat(defaultsLast.forService("users").timeout()).isEqualTo(TIMEOUT);
        assertThat(defaultsLast.forService("users").retry().attempts()).isEqualTo(2);
    }

    @Test
    void wholePolicyOfServiceIgnoresDefaultPolicy() {
        ServicePolicies policies = Rollcall.builder()
                .service("users", ServicePolicy.defaults())
                .service("users", policy -> policy.strategy("peak-ewma"))
                .defaultPolicy(policy -> policy.timeout(TIMEOUT))
                .policies();

        assertThat(policies.forService("users").timeout()).isNull();
    }

    @Test
    void untouchedBuildersCreateTheDefaults() {
        assertThat(SlowStart.builder().build())
                .isEqualTo(ServicePolicy.defaults().slowStart());
        assertThat(RetryPolicy.builder().build())
                .isEqualTo(ServicePolicy.defaults().retry());
    }
}
