package io.rollcall.concurrency;

import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.okhttp.BalancedClients;
import io.rollcall.internal.okhttp.request.HedgedRequest;
import io.rollcall.internal.okhttp.request.ServiceNames;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.ConnectionSpec;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;

/** A hedged call of the built-in client. An interceptor takes the place of the network. */
final class HedgingScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("hedging.respondAtHedgeDelay", world -> new HedgingScenarios(world).respondAtHedgeDelay()),
            new Scenario("hedging.respondTwice", world -> new HedgingScenarios(world).respondTwice()),
            new Scenario("hedging.cancelAtResponses", world -> new HedgingScenarios(world).cancelAtResponses()),
            new Scenario("hedging.closeAtHedgeDelay", world -> new HedgingScenarios(world).closeAtHedgeDelay()));

    private static final Duration HEDGE_DELAY = Duration.ofMillis(10);
    private static final OkHttpClient BASE_CLIENT = new OkHttpClient.Builder()
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .build();

    private final World world;
    private final Users users;
    private final BalancedClients clients;
    private final Call call;
    private final List<Thread> poolThreads = new ArrayList<>();
    private final List<Body> bodies = new ArrayList<>();
    private final CompletableFuture<Void> firstSent = new CompletableFuture<>();
    private final CompletableFuture<Void> hedgeSent = new CompletableFuture<>();
    private Runnable beforeFirstResponse = () -> {};
    private Body deliveredBody;

    private HedgingScenarios(World world) {
        this.world = world;
        users = new Users(
                world, ServicePolicy.builder().hedging(Hedging.after(HEDGE_DELAY)).build());
        users.balancer.update(Users.instances(2));
        clients = new BalancedClients(
                name -> users.balancer,
                new ServiceNames(List.of(), List.of(), List::of, List::of),
                world.runtime,
                CallConfig.defaults(this::newPoolThread));
        call = clients.newBalancedClient(BASE_CLIENT)
                .newBuilder()
                .addInterceptor(this::respond)
                .build()
                .newCall(new Request.Builder().url("http://users/").build());
        // Otherwise, the hedge would wait for the first attempt to write its headers to a socket.
        call.tag(HedgedRequest.PlainClient.class, () -> HedgedRequest.PlainClient.TAG);
    }

    void respondAtHedgeDelay() {
        raceAndCheck(() -> {});
        checkWinner();
    }

    void respondTwice() {
        beforeFirstResponse = hedgeSent::join;
        raceAndCheck(() -> {});
        checkWinner();
    }

    void cancelAtResponses() {
        beforeFirstResponse = hedgeSent::join;
        raceAndCheck(() -> {
            hedgeSent.join();
            call.cancel();
        });
    }

    void closeAtHedgeDelay() {
        raceAndCheck(() -> {
            firstSent.join();
            clients.close();
        });
    }

    private Thread newPoolThread(Runnable task) {
        Thread thread = new Thread(task);
        poolThreads.add(thread);
        return thread;
    }

    private Response respond(Interceptor.Chain chain) {
        if (firstSent.complete(null)) {
            world.start(() -> world.advance(HEDGE_DELAY));
            beforeFirstResponse.run();
        } else {
            hedgeSent.complete(null);
        }
        Body body = new Body(chain.call());
        String index = String.valueOf(bodies.size());
        bodies.add(body);
        return new Response.Builder()
                .request(chain.request())
                .protocol(Protocol.HTTP_1_1)
                .code(200)
                .message(index)
                .body(ResponseBody.create(Okio.buffer(body), null, 0))
                .build();
    }

    private void executeCall() {
        try {
            deliveredBody = bodies.get(Integer.parseInt(call.execute().message()));
        } catch (IOException e) {
            world.check(call.isCanceled(), "a call fails although its instances respond: " + e);
        }
    }

    private void raceAndCheck(Runnable competingTask) {
        world.race(this::executeCall, competingTask);
        clients.close();
        poolThreads.forEach(World::join);
        world.check(bodies.stream().allMatch(body -> body.closed || body == deliveredBody), "a losing response stays open");
        users.checkReleased(clients.environment());
    }

    private void checkWinner() {
        world.check(
                deliveredBody != null && !deliveredBody.closed && !deliveredBody.attempt.isCanceled(),
                "the winning response is unreadable");
    }

    private static final class Body extends ForwardingSource {
        final Call attempt;
        boolean closed;

        Body(Call attempt) {
            super(new Buffer());
            this.attempt = attempt;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
