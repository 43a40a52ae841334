package io.rollcall.spring.autoconfigure;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.StartedThreads;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.context.scope.refresh.RefreshScope;

class DeferredCloserTest {
    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "users", "1.0.0");
    private FutureTask<Object> lastAction = new FutureTask<>(() -> "nothing");
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri(), "rollcall.drain-delay=0s"))
            .withBean("oldestBean", DisposableBean.class, () -> () -> lastAction.run());

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @Test
    void deregistersBeforeOlderBeansAreDestroyed() throws Exception {
        app.run(context -> {
            context.getBean(Rollcall.class)
                    .register(ServiceInstance.named("extra")
                            .host("127.0.0.1")
                            .port(9)
                            .build())
                    .awaitUp(AWAIT_TIMEOUT);
            runInOldestBean(() -> registry.instances("extra").size());
        });

        assertThat(lastAction.get()).isEqualTo(0);
    }

    @Test
    void keepsCustomRollcallAndRegistryBeansOpenForLastCall() throws Exception {
        app.withBean(MockRegistry.class, () -> registry)
                .withBean("custom", Rollcall.class, () -> LongTimeouts.connect(registry.uri()))
                .run(context -> runInOldestBean(newCall(context.getBean(Rollcall.class))));

        assertThat(lastAction.get()).isEqualTo("u-1");
    }

    @Test
    void keepsRollcallOpenForRefreshScopedBean() {
        AtomicReference<Rollcall> rollcall = new AtomicReference<>();
        FutureTask<Object> call = new FutureTask<>(() -> newCall(rollcall.get()).call());

        app.withBean(RefreshScope.class)
                .withBean("scopedBean", DisposableBean.class, () -> call::run, bean -> bean.setScope("refresh"))
                .run(context -> rollcall.set(context.getBean(Rollcall.class)));

        assertThat(call).succeedsWithin(AWAIT_TIMEOUT).isEqualTo("u-1");
    }

    @Test
    void keepsDevelopmentRegistryOpenForLastLookup() {
        app.withPropertyValues(
                        "rollcall.registry=", "rollcall.dev-registry.enabled=true", "rollcall.dev-registry.port=0")
                .run(context -> runInOldestBean(context.getBean(Rollcall.class)::services));

        assertThat(lastAction).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(List.of());
    }

    @Test
    void sendsNoEventsToDestroyedListener() throws Exception {
        MeterRegistry meters = new SimpleMeterRegistry();
        RollcallMetrics metrics = RollcallMetrics.of(meters);

        app.withBean(RollcallMetrics.class, () -> metrics)
                .withBean(RollcallBuilderCustomizer.class, () -> builder -> builder.listener(metrics))
                .run(context -> runInOldestBean(newCall(context.getBean(Rollcall.class))));

        assertThat(lastAction.get()).isEqualTo("u-1");
        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void leavesRollcallOpenIfItsBeanHasNoDestroyMethod() throws Exception {
        try (Rollcall rollcall = LongTimeouts.connect(registry.uri())) {
            app.withBean("shared", Rollcall.class, () -> rollcall, bean -> bean.setDestroyMethodName(""))
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(newCall(rollcall).call()).isEqualTo("u-1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesNoThreads(boolean startupFails) {
        StartedThreads threads = new StartedThreads();
        SmartInitializingSingleton lastStep = () -> {
            assertThat(threads.namesStartingWith("rollcall")).isNotEmpty();
            if (startupFails) {
                throw new IllegalStateException("The startup fails on purpose.");
            }
        };

        threads.runTracked(() -> app.withPropertyValues("rollcall.discovery.prefetch=users")
                .withBean(SmartInitializingSingleton.class, () -> lastStep)
                .run(context -> assertThat(context.getStartupFailure() != null).isEqualTo(startupFails)));

        await().untilAsserted(
                        () -> assertThat(threads.namesStartingWith("rollcall")).isEmpty());
    }

    private void runInOldestBean(Callable<Object> action) {
        lastAction = new FutureTask<>(action);
    }

    private static Callable<Object> newCall(Rollcall rollcall) {
        Request request = new Request.Builder().url("http://users/").build();
        return () -> rollcall.httpClient().newCall(request).execute().body().string();
    }
}
