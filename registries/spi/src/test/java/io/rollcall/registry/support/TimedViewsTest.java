package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryScope;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimedViewsTest {
    private TimedViews views = new TimedViews(TimeSource.system());

    @Test
    void infersExpiryIfBackendSeesDrains() {
        views = new TimedViews(TimeSource.system(), true);
        listed("one", "other");

        assertThat(listed("one").departures()).containsExactly(Map.entry("other", Departure.EXPIRED));
    }

    @Test
    void infersNoExpiryIfBackendCanMissDrain() {
        ServiceView before = listed("one", "other");

        ServiceView after = listed("one");

        assertThat(after.incarnation()).isEqualTo(before.incarnation());
        assertThat(after.departures()).containsExactly(Map.entry("other", Departure.UNKNOWN));
    }

    @Test
    @Tag("F12")
    void infersRestartIfInstanceIsMissingAfterFailure() {
        ServiceView before = listed("one", "other");
        fail(RegistryException.Kind.UNAVAILABLE);

        ServiceView after = listed("one");

        assertThat(after.incarnation()).isNotEqualTo(before.incarnation());
        assertThat(after.departures()).isEmpty();
    }

    @Test
    void failureCountsOnce() {
        listed("one", "other", "third");
        fail(RegistryException.Kind.UNAVAILABLE);
        ServiceView restarted = listed("one", "other");

        ServiceView after = listed("one");

        assertThat(after.incarnation()).isEqualTo(restarted.incarnation());
        assertThat(after.departures()).containsExactly(Map.entry("other", Departure.UNKNOWN));
    }

    @Test
    void failureBeforeACompleteListIsNoRestart() {
        ServiceView known = listed("one", "other");
        fail(RegistryException.Kind.UNAVAILABLE);
        assertThat(views.isOutdated(known)).isTrue();
        assertThat(listed(known, "one", "other").differsFrom(known)).isFalse();
        assertThat(views.isOutdated(known)).isFalse();

        ServiceView after = listed(known, "one");

        assertThat(after.incarnation()).isEqualTo(known.incarnation());
        assertThat(after.departures()).containsExactly(Map.entry("other", Departure.UNKNOWN));
    }

    @Test
    void lateResponseDoesNotAnnounceRestart() {
        ServiceView before = listed("one", "other");
        long requested = views.revision();
        fail(RegistryException.Kind.UNAVAILABLE);
        // Another service reveals the restart.
        ServiceView users =
                ServiceView.builder("users").instances(before.instances()).build();
        views.view("users", views.revision(), new InvalidEntries.Entries<>(List.of(), List.of()), Set.of(), users);

        ServiceView late = views.view(
                "orders", requested, new InvalidEntries.Entries<>(before.instances(), List.of()), Set.of(), before);

        assertThat(late.incarnation()).isEqualTo(before.incarnation());
        assertThat(views.isOutdated(late)).isTrue();
        assertThat(listed("one").incarnation()).isNotEqualTo(before.incarnation());
    }

    @Test
    void completeListOfPeerDoesNotHideRestartOfFailedNode() {
        BackendContext context =
                BackendContext.of(TimeSource.system(), Duration.ofSeconds(1)).withScope(new RegistryScope());
        TimedViews failedNode = TimedViews.of(context);
        views = failedNode;
        ServiceView before = listed("one", "other");
        fail(RegistryException.Kind.UNAVAILABLE);
        views = TimedViews.of(context);
        assertThat(listed("one", "other").incarnation()).isEqualTo(before.incarnation());

        views = failedNode;

        assertThat(listed("one").incarnation()).isNotEqualTo(before.incarnation());
    }

    @Test
    void lateResponseRemovesNoInstanceThatWasListedSince() {
        ServiceView cached = listed("one");
        long requested = views.revision();
        listed(cached, "one");

        ServiceView late =
                views.view("orders", requested, new InvalidEntries.Entries<>(List.of(), List.of()), Set.of(), null);

        assertThat(late.supersedes(cached)).isFalse();
    }

    @Test
    void interruptedRequestIsNoRestart() {
        ServiceView before = listed("one", "other");
        Thread.currentThread().interrupt();
        fail(RegistryException.Kind.TIMEOUT);
        assertThat(Thread.interrupted()).isTrue();

        assertThat(listed("one").incarnation()).isEqualTo(before.incarnation());
    }

    @Test
    void registryThatRefusesARequestHasNotRestarted() {
        ServiceView before = listed("one", "other");
        fail(RegistryException.Kind.UNAUTHORIZED);

        assertThat(listed("one").incarnation()).isEqualTo(before.incarnation());
    }

    /** Builds a view without a previous view, as a new watch does. */
    private ServiceView listed(String... ids) {
        return listed(null, ids);
    }

    private ServiceView listed(@Nullable ServiceView known, String... ids) {
        List<ServiceInstance> instances = Stream.of(ids)
                .map(id -> ServiceInstance.named("orders")
                        .id(id)
                        .host("10.0.0.1")
                        .port(8080)
                        .generation(1)
                        .build())
                .toList();
        return views.view(
                "orders", views.revision(), new InvalidEntries.Entries<>(instances, List.of()), Set.of(), known);
    }

    private void fail(RegistryException.Kind kind) {
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> views.request(() -> {
                    throw new RegistryException(kind, "on purpose");
                }));
    }
}
