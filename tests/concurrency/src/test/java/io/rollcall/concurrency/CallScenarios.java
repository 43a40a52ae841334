package io.rollcall.concurrency;

import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallObserver;
import io.rollcall.call.CallRequest;
import io.rollcall.call.ObservedCall;
import io.rollcall.internal.call.delegated.DelegatedCall;
import io.rollcall.internal.call.delegated.PendingCall;
import io.rollcall.internal.call.shared.Bulkheads;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.call.shared.CallObservers;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/** Asynchronous calls through a bulkhead of one. Like Spring's senders, the sender keeps its attempt open. */
final class CallScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("call.respondAtTimeout", world -> new CallScenarios(world).respondAtTimeout()),
            new Scenario("call.cancelAtTimeout", world -> new CallScenarios(world).cancelAtTimeout()),
            new Scenario("call.cancelAtResponse", world -> new CallScenarios(world).cancelAtResponse()),
            new Scenario("call.cancelWhileRetryIsSent", world -> new CallScenarios(world).cancelWhileRetryIsSent()),
            new Scenario("call.cancelInQueue", world -> new CallScenarios(world).cancelInQueue()),
            new Scenario("call.closeAtResponse", world -> new CallScenarios(world).closeAtResponse()),
            new Scenario("call.competeForPermit", world -> new CallScenarios(world).competeForPermit()));

    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final ServicePolicy POLICY = ServicePolicy.builder()
            .attemptTimeout(TIMEOUT)
            .bulkhead(limits -> limits.maxConcurrentCalls(1))
            .build();

    private final World world;
    private final Users users;
    private final CallEnvironment environment;
    private final List<Reply> replies = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private final Queue<IntConsumer> pendingResponses = new ArrayDeque<>();
    private final Map<CompletableFuture<Reply>, List<Future<?>>> requestsByCall = new LinkedHashMap<>();
    private Runnable onSend = () -> {};
    private int attempts;
    private int attemptEvents;

    private CallScenarios(World world) {
        this.world = world;
        users = new Users(world, POLICY);
        users.balancer.update(Users.instances(3));
        CallObserver observer = () -> (service, request, headers) -> {
            Observation observation = new Observation();
            observations.add(observation);
            return observation;
        };
        CallConfig config = CallConfig.defaults(Thread::new)
                .withAttemptListener(event -> attemptEvents++)
                .withObserver(CallObservers.of(List.of(observer)));
        environment = CallEnvironment.of(world.runtime, world::start, config);
    }

    /** The call may fail, because a timeout after a custom sender's {@code responded()} causes no retry. */
    void respondAtTimeout() {
        startCall();
        raceAndCheck(() -> respond(200), () -> world.advance(TIMEOUT));
    }

    void cancelAtTimeout() {
        Future<?> first = startCall();
        startCall();
        raceAndCheck(() -> respond(503), () -> world.advance(TIMEOUT), () -> first.cancel(true));
    }

    void cancelAtResponse() {
        Future<?> call = startCall();
        raceAndCheck(() -> respond(429), () -> call.cancel(true));
    }

    /** A random schedule rarely delays a cancellation until the retry, so the sender starts the cancellation. */
    void cancelWhileRetryIsSent() {
        Future<?> call = startCall();
        onSend = () -> world.start(() -> call.cancel(true));
        raceAndCheck(() -> respond(429));
    }

    void cancelInQueue() {
        startCall();
        Future<?> queuedCall = startCall();
        raceAndCheck(() -> respond(200), () -> queuedCall.cancel(true), this::startCall);
    }

    void closeAtResponse() {
        startCall();
        raceAndCheck(() -> respond(200), this::startCall, environment.outgoingCalls()::close);
    }

    void competeForPermit() {
        Bulkheads bulkheads = environment.bulkheads();
        AtomicInteger runningCalls = new AtomicInteger();
        Runnable call = () -> {
            try (Bulkheads.Ticket ticket = bulkheads.enter(Users.NAME, POLICY.bulkhead())) {
                ticket.admitted().join();
                world.check(runningCalls.incrementAndGet() == 1, "the bulkhead's limit is exceeded");
                runningCalls.decrementAndGet();
            }
        };
        raceAndCheck(
                call, call, () -> bulkheads.enter(Users.NAME, POLICY.bulkhead()).close());
    }

    private Future<?> startCall() {
        List<Future<?>> requests = new ArrayList<>();
        DelegatedCall delegatedCall = new DelegatedCall(users.balancer, CallRequest.idempotent("GET"), environment);
        CompletableFuture<Reply> call =
                new PendingCall<Reply>(delegatedCall, attempt -> send(attempt, requests)).start(null);
        requestsByCall.put(call, requests);
        return call;
    }

    private CompletableFuture<Reply> send(CallAttempt attempt, List<Future<?>> requests) {
        onSend.run();
        attempts++;
        attempt.keepOpen();
        CompletableFuture<Reply> request = new CompletableFuture<>();
        requests.add(request);
        pendingResponses.add(status -> {
            Reply reply = new Reply(attempt);
            attempt.responded(status);
            if (request.complete(reply)) {
                replies.add(reply);
            }
        });
        return request;
    }

    private void respond(int status) {
        pendingResponses.remove().accept(status);
    }

    private void raceAndCheck(Runnable... tasks) {
        world.race(tasks);
        requestsByCall.forEach((call, requests) -> world.check(
                !call.isDone() || requests.stream().allMatch(Future::isDone), "a request outlives its call"));
        completeCalls();
        users.checkReleased(environment);
        world.check(replies.stream().allMatch(reply -> reply.closes == 1), "a reply is not closed exactly once");
        world.check(
                attemptEvents == attempts || environment.outgoingCalls().isClosed(),
                "an attempt does not have exactly one event");
        world.check(
                observations.stream().allMatch(call -> call.results == 1),
                "an observed call does not have exactly one result");
    }

    private void completeCalls() {
        for (int i = 0; i < 4; i++) {
            while (!pendingResponses.isEmpty()) {
                respond(200);
                world.awaitThreads();
            }
            world.settle(1, TIMEOUT.minusMillis(100));
        }
        for (CompletableFuture<Reply> call : requestsByCall.keySet()) {
            world.check(call.isDone(), "a call never completes");
            call.thenAccept(reply -> {
                reply.close();
                reply.attempt.close();
            });
        }
    }

    private static final class Reply implements AutoCloseable {
        final CallAttempt attempt;
        int closes;

        Reply(CallAttempt attempt) {
            this.attempt = attempt;
        }

        @Override
        public void close() {
            closes++;
        }
    }

    private static final class Observation implements ObservedCall {
        int results;

        @Override
        public void responded(int status) {
            results++;
        }

        @Override
        public void failed(Throwable cause) {
            results++;
        }
    }
}
