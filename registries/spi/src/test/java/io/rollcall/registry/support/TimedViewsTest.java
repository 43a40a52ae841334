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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimedViewsTest {
    private TimedViews views = new TimedViews(TimeSource.system(), false);

    @Test
    void infersExpiryIfBackendSeesDrains() {
        views = new TimedViews(TimeSource.system(), true);
        buildView("one", "other");

        assertThat(buildView("one").departures()).containsExactly(Map.entry("other", Departure.EXPIRED));
    }

    @Test
    void infersNoExpiryIfBackendCanMissDrain() {
        ServiceView initialView = buildView("one", "other");

        ServiceView nextView = buildView("one");

        assertThat(nextView.incarnation()).isEqualTo(initialView.incarnation());
        assertThat(nextView.departures()).containsExactly(Map.entry("other", Departure.UNKNOWN));
    }

    @Test
    void infersRestartIfInstanceIsMissingAfterFailure() {
        ServiceView initialView = buildView("one", "other");
        failRequest(RegistryException.Kind.UNAVAILABLE);

        ServiceView nextView = buildView("one");

        assertThat(nextView.incarnation()).isNotEqualTo(initialView.incarnation());
        assertThat(nextView.departures()).isEmpty();
    }

    @Test
    void failureCountsOnce() {
        buildView("one", "other", "third");
        failRequest(RegistryException.Kind.UNAVAILABLE);
        ServiceView restartedView = buildView("one", "other");

        ServiceView nextView = buildView("one");

        assertThat(nextView.incarnation()).isEqualTo(restartedView.incarnation());
        assertThat(nextView.departures()).containsExactly(Map.entry("other", Departure.UNKNOWN));
    }

    @Test
    void failureBeforeACompleteListIsNoRestart() {
        ServiceView knownView = buildView("one", "other");
        failRequest(RegistryException.Kind.UNAVAILABLE);
        assertThat(views.isOutdated(knownView)).isTrue();
        assertThat(buildView(knownView, "one", "other").differsFrom(knownView)).isFalse();
        assertThat(views.isOutdated(knownView)).isFalse();

        ServiceView nextView = buildView(knownView, "one");

        assertThat(nextView.incarnation()).isEqualTo(knownView.incarnation());
        assertThat(nextView.departures()).containsExactly(Map.entry("other", Departure.UNKNOWN));
    }

    @Test
    void lateResponseDoesNotAnnounceRestart() {
        ServiceView initialView = buildView("one", "other");
        long requestRevision = views.revision();
        failRequest(RegistryException.Kind.UNAVAILABLE);
        // Another service reveals the restart.
        ServiceView users =
                ServiceView.builder("users").instances(initialView.instances()).build();
        views.view("users", views.revision(), new InvalidEntries.Entries<>(List.of(), List.of()), Set.of(), users);

        ServiceView lateView = views.view(
                "orders",
                requestRevision,
                new InvalidEntries.Entries<>(initialView.instances(), List.of()),
                Set.of(),
                initialView);

        assertThat(lateView.incarnation()).isEqualTo(initialView.incarnation());
        assertThat(views.isOutdated(lateView)).isTrue();
        assertThat(buildView("one").incarnation()).isNotEqualTo(initialView.incarnation());
    }

    /** In a script, {@code A:xy} means that node A lists x and y, and {@code A!} that a request to node A fails. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "peer has a complete list,           A:xy A! B:xy,                  false",
        "node returns without its data,      A:xy A! B:xy A:x,              true",
        "node still lacks its data,          A:xy A! A:x A:x B:xy A:x,      true",
        "node agreed with a lagging peer,    A:xy A! A:x B:x A:x B:xy A:x,  true",
        "both nodes have restarted,          A:xy A! B! A:x B:x A:xy B:x,   true",
        "first lookup follows the restart,   A! A:x B:xy A:x,               true",
        "recovered node reports a removal,   A:xy A! A:x A:xy B:xy A:x,     false",
        "lagging node reports a removal,     A:xyz A! A:xy A:x,             false",
        "no node has failed,                 A:x B:xy A:x,                  false"
    })
    void distinguishesDataLossFromRemovalInCluster(String scenario, String script, boolean endsWithDataLoss) {
        BackendContext context =
                BackendContext.of(TimeSource.system(), Duration.ofSeconds(1)).withScope(new RegistryScope());
        Map<Character, TimedViews> nodes = Map.of('A', TimedViews.of(context), 'B', TimedViews.of(context));
        Deque<String> incarnations = new ArrayDeque<>();

        for (String step : script.split(" ")) {
            views = nodes.get(step.charAt(0));
            if (step.endsWith("!")) {
                failRequest(RegistryException.Kind.UNAVAILABLE);
            } else {
                incarnations.push(buildView(step.substring(2).split("")).incarnation());
            }
        }

        String lastIncarnation = incarnations.pop();
        assertThat(!lastIncarnation.equals(incarnations.peek())).isEqualTo(endsWithDataLoss);
    }

    /** A second restart would make callers take the next removal in any other service for a data loss. */
    @Test
    void laggingNodeAddsNoRestartIfAnotherServiceHasRevealedIt() {
        BackendContext context =
                BackendContext.of(TimeSource.system(), Duration.ofSeconds(1)).withScope(new RegistryScope());
        TimedViews laggingNode = TimedViews.of(context);
        views = laggingNode;
        failRequest(RegistryException.Kind.UNAVAILABLE);
        buildView("one");
        views = TimedViews.of(context);
        ServiceView completeView = buildView("one", "other");
        views = laggingNode;
        views.recordRestart();
        ServiceView users = views.view(
                "users", views.revision(), new InvalidEntries.Entries<>(List.of(), List.of()), Set.of(), null);

        ServiceView shortView = buildView("one");

        assertThat(shortView.incarnation())
                .isNotEqualTo(completeView.incarnation())
                .isEqualTo(users.incarnation());
    }

    @Test
    void lateResponseRemovesNoInstanceThatWasListedSince() {
        ServiceView cachedView = buildView("one");
        long requestRevision = views.revision();
        buildView(cachedView, "one");

        ServiceView lateView = views.view(
                "orders", requestRevision, new InvalidEntries.Entries<>(List.of(), List.of()), Set.of(), null);

        assertThat(lateView.supersedes(cachedView)).isFalse();
    }

    @Test
    void interruptedRequestIsNoRestart() {
        ServiceView initialView = buildView("one", "other");
        Thread.currentThread().interrupt();
        failRequest(RegistryException.Kind.TIMEOUT);
        assertThat(Thread.interrupted()).isTrue();

        assertThat(buildView("one").incarnation()).isEqualTo(initialView.incarnation());
    }

    @Test
    void registryThatRefusesARequestHasNotRestarted() {
        ServiceView initialView = buildView("one", "other");
        failRequest(RegistryException.Kind.UNAUTHORIZED);

        assertThat(buildView("one").incarnation()).isEqualTo(initialView.incarnation());
    }

    /** If the SDK used the late list, it would take the next list for a deliberate removal. */
    @Test
    void lateListAddsNoInstanceThatNewerListLacks() {
        ServiceView knownView = buildView("one");
        long lateRevision = views.revision();
        buildView(knownView, "one");
        List<ServiceInstance> instances = List.of(
                knownView.instances().getFirst(),
                ServiceInstance.named("orders")
                        .id("other")
                        .host("10.0.0.2")
                        .port(8080)
                        .build());

        ServiceView lateView = views.view(
                "orders", lateRevision, new InvalidEntries.Entries<>(instances, List.of()), Set.of(), knownView);

        assertThat(lateView.supersedes(knownView)).isFalse();
    }

    /** Builds a view without a previous view, as a new watch does. */
    private ServiceView buildView(String... ids) {
        return buildView(null, ids);
    }

    private ServiceView buildView(@Nullable ServiceView knownView, String... ids) {
        List<ServiceInstance> instances = Stream.of(ids)
                .map(id -> ServiceInstance.named("orders")
                        .id(id)
                        .host("10.0.0.1")
                        .port(8080)
                        .generation(1)
                        .build())
                .toList();
        return views.view(
                "orders", views.revision(), new InvalidEntries.Entries<>(instances, List.of()), Set.of(), knownView);
    }

    private void failRequest(RegistryException.Kind kind) {
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> views.request(() -> {
                    throw new RegistryException(kind, "on purpose");
                }));
    }
}
