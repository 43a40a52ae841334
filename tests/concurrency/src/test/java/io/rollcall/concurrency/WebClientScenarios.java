package io.rollcall.concurrency;

import io.rollcall.DiscoveredService;
import io.rollcall.DiscoveredServices;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.spring.internal.call.BalancedService;
import io.rollcall.spring.internal.call.WebClientExchange;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Calls of a balanced WebClient, over a stand-in for Reactor Netty's connector. */
final class WebClientScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("webClient.cancelAtResponse", world -> new WebClientScenarios(world).cancelAtResponse()),
            new Scenario("webClient.respondAtTimeout", world -> new WebClientScenarios(world).respondAtTimeout()),
            new Scenario("webClient.cancelAtTimeout", world -> new WebClientScenarios(world).cancelAtTimeout()));

    private static final Duration TIMEOUT = Duration.ofMillis(10);
    private static final ExchangeStrategies STRATEGIES =
            ExchangeStrategies.empty().build();

    private final World world;
    private final Users users;
    private final CallEnvironment environment;
    private final List<Connection> connections = new ArrayList<>();
    private final Queue<Connection> pendingConnections = new ArrayDeque<>();
    private final Disposable call;
    private boolean succeeded;

    private WebClientScenarios(World world) {
        this.world = world;
        // A discarded response is drained with a timeout. Reactor's timer threads would outlive the schedule.
        Schedulers.setFactory(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int count, ThreadFactory threads) {
                return Schedulers.fromExecutorService(new World(0));
            }
        });
        users = new Users(
                world,
                ServicePolicy.builder()
                        .attemptTimeout(TIMEOUT)
                        .bulkhead(limits -> limits.maxConcurrentCalls(1))
                        .build());
        environment = CallEnvironment.of(world.runtime, world::start, CallConfig.defaults(Thread::new));
        DiscoveredService service =
                DiscoveredServices.create(Users.NAME, new MemoryRegistry(world, 3).newDiscovery(users), environment);
        world.awaitThreads();
        ClientRequest get = ClientRequest.create(HttpMethod.GET, URI.create("http://users/"))
                .build();
        WebClientExchange exchange =
                new WebClientExchange(BalancedService.of(service), (attempt, request) -> request, get, request -> connect());
        call = Mono.deferContextual(exchange::execute)
                .flatMap(ClientResponse::releaseBody)
                .doOnSuccess(ignored -> succeeded = true)
                .onErrorComplete()
                .subscribe();
    }

    void cancelAtResponse() {
        raceAndCheck(this::respond, call::dispose);
    }

    void respondAtTimeout() {
        raceAndCheck(this::respond, () -> world.advance(TIMEOUT));
        world.check(succeeded, "a GET fails with attempts left");
    }

    void cancelAtTimeout() {
        Runnable respondTwice = () -> {
            respond();
            respond();
        };
        raceAndCheck(respondTwice, () -> world.advance(TIMEOUT), call::dispose);
    }

    private Mono<ClientResponse> connect() {
        Connection connection = new Connection();
        connections.add(connection);
        pendingConnections.add(connection);
        return connection.exchange();
    }

    private void respond() {
        if (!pendingConnections.isEmpty()) {
            pendingConnections.remove().respond();
        }
    }

    private void raceAndCheck(Runnable... tasks) {
        world.race(tasks);
        while (!pendingConnections.isEmpty()) {
            respond();
            world.awaitThreads();
        }
        world.check(connections.stream().allMatch(connection -> connection.released), "a connection is not released");
        users.checkReleased(environment);
    }

    /** A connection that is released when its body is read, or when its exchange is cancelled at any time. */
    private static final class Connection {
        private final Sinks.One<ClientResponse> response = Sinks.one();
        volatile boolean released;

        Mono<ClientResponse> exchange() {
            return response.asMono().hide().doOnCancel(() -> released = true);
        }

        void respond() {
            Flux<DataBuffer> body = Flux.<DataBuffer>empty().hide().doOnSubscribe(subscription -> released = true);
            response.tryEmitValue(
                    ClientResponse.create(HttpStatus.OK, STRATEGIES).body(body).build());
        }
    }
}
