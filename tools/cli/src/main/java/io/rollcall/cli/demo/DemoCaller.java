package io.rollcall.cli.demo;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * The demo's Rollcall client, which uses either the built-in policy or a rule file. The client sends {@code x-canary:
 * true} for 5% of the users.
 *
 * <p><em>Concurrency:</em> thread-safe. The {@link CallTally} holds the counts.
 */
final class DemoCaller implements RollcallListener, AutoCloseable {
    private static final int USERS = 1_000;
    private static final int CANARY_USERS = USERS / 20;

    private final EventTimeline timeline;
    private final CallTally tally;
    private final TimeSource time;
    private final Rollcall rollcall;
    private final DiscoveredService service;
    private final OkHttpClient http;

    DemoCaller(String registry, DemoPolicy policy, EventTimeline timeline, CallTally tally, TimeSource time) {
        this.timeline = timeline;
        this.tally = tally;
        this.time = time;
        this.rollcall = Rollcall.builder()
                .registry(registry)
                .service(DemoMember.SERVICE, policy.policy())
                .outgoingCallsTimeout(Duration.ZERO)
                .listener(this)
                .build();
        this.service = rollcall.service(DemoMember.SERVICE);
        this.http = rollcall.httpClient();
        service.onChange(this::recordChange);
    }

    /** Returns this caller's view of the service. */
    DiscoveredService service() {
        return service;
    }

    void call() {
        long start = time.nanoTime();
        int user = ThreadLocalRandom.current().nextInt(USERS);
        Request request = new Request.Builder()
                .url("http://" + DemoMember.SERVICE + "/users/" + user)
                .header("x-canary", Boolean.toString(user < CANARY_USERS))
                .build();
        try (Response response = http.newCall(request).execute()) {
            response.body().bytes();
            ServiceInstance instance = response.request().tag(ServiceInstance.class);
            if (response.isSuccessful() && instance != null) {
                tally.recordResponse(instance, time.nanoTime() - start);
            } else {
                tally.recordFailure("status " + response.code());
            }
        } catch (IOException | RuntimeException e) {
            tally.recordFailure(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        rollcall.close();
    }

    @Override
    public void onCallAttempt(CallAttemptEvent event) {
        if (event.kind() != CallAttemptEvent.Kind.FIRST) {
            tally.recordRetry();
        }
    }

    /** Records that the caller detected the killed instance through failed calls. */
    @Override
    public void onInstanceEjected(InstanceEjectedEvent event) {
        timeline.observe(EventTimeline.KILLED, event.instance().id(), "failed calls");
    }

    /**
     * Records the changes that the caller has observed. If an instance was removed, this method also records that the
     * caller has observed its draining. A caller that polls the registry may never see the short DRAINING status.
     */
    private void recordChange(ServiceChangedEvent change) {
        String mechanism = change.after().source().name().toLowerCase(Locale.ROOT);
        change.removed().forEach(instance -> {
            timeline.observe(EventTimeline.KILLED, instance.id(), mechanism);
            timeline.observe(EventTimeline.DRAINED, instance.id(), mechanism);
        });
        change.added().forEach(instance -> timeline.observe(EventTimeline.JOINED, instance.id(), mechanism));
        change.changed().stream()
                .filter(instance -> instance.status() == InstanceStatus.DRAINING)
                .forEach(instance -> timeline.observe(EventTimeline.DRAINED, instance.id(), mechanism));
    }
}
