package io.rollcall.benchmarks.overload;

import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.benchmarks.machine.Spent;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.server.LoadShedder;
import io.rollcall.time.TimeSource;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HttpString;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An instance process that handles two requests concurrently and queues any further requests. Each request takes at
 * least 40 ms, of which 5 ms are CPU time. Because a request mostly waits, other processes on the machine do not change
 * the instance's capacity.
 *
 * <p><em>Concurrency:</em> one thread reads and rejects requests, and two worker threads process the accepted requests.
 */
final class Instance {
    static final int WORKERS = 2;
    static final int SERVICE_TIME_MILLIS = 40;
    /** The number of requests per second that an instance can serve. */
    static final double CAPACITY = 1_000.0 * WORKERS / SERVICE_TIME_MILLIS;

    /** On this path, the instance sheds load and reports its load. */
    static final String SHEDDING_PATH = "/shedding";
    /**
     * The path on which an instance can simulate a rate limit. An instance that is configured to reject requests
     * returns 429 for traffic above 20% of its capacity. In all other respects, this path works like
     * {@link #SHEDDING_PATH}.
     */
    static final String RATE_LIMITED_PATH = "/limited";
    /**
     * The path on which an instance can reject every third request with 429, if it is configured to reject requests. In
     * all other respects, this path works like {@link #SHEDDING_PATH}.
     */
    static final String EVERY_THIRD_PATH = "/every-third";
    /**
     * On this path, load shedding is enabled but the instance is not overloaded. Two of three requests wait for a
     * simulated dependency.
     */
    static final String MIXED_PATH = "/mixed";
    /** On this path, the instance accepts and queues all requests. */
    static final String QUEUEING_PATH = "/waiting";
    /** A request for this path replaces the load shedder, so that nothing remains of earlier traffic. */
    static final String RESET_PATH = "/reset";

    private static final int TOO_MANY_REQUESTS = 429;
    private static final double RATE_LIMIT = CAPACITY / 5;

    private final TimeSource time = TimeSource.system();
    private final Samples cpuTimes = new Samples();
    private final AtomicInteger requestCount = new AtomicInteger();
    private final Work work;
    private final boolean rejectsRequests;
    private volatile LoadShedder shedder = new LoadShedder();
    private long windowStartNanos = time.nanoTime();
    private int requestsInWindow;

    private Instance(Work work, boolean rejectsRequests) {
        this.work = work;
        this.rejectsRequests = rejectsRequests;
    }

    /**
     * Starts the server. The arguments are the amount of work per request, and whether the instance rejects requests.
     */
    public static void main(String[] args) throws IOException {
        Instance instance = new Instance(new Work(Integer.parseInt(args[0])), Boolean.parseBoolean(args[1]));
        ServerProcess.serve(WORKERS, instance::handle);
    }

    private void handle(HttpServerExchange exchange) {
        String path = exchange.getRequestPath();
        if (path.equals(Counts.PATH)) {
            Counts counts = new Counts(requestCount.get(), cpuTimes.count() == 0 ? 0 : cpuTimes.percentile(0.5));
            exchange.getResponseSender().send(counts.toString());
            return;
        }
        if (path.equals(RESET_PATH)) {
            shedder = new LoadShedder();
            exchange.endExchange();
            return;
        }
        int count = requestCount.incrementAndGet();
        if (rejectsRequests && shouldReject(path, count)) {
            exchange.setStatusCode(TOO_MANY_REQUESTS).endExchange();
        } else if (path.equals(QUEUEING_PATH) || tryAdmit(exchange)) {
            if (path.equals(MIXED_PATH)) {
                Runnable sendResponse = () -> exchange.getResponseSender().send("done");
                exchange.dispatch(
                        SameThreadExecutor.INSTANCE,
                        () -> exchange.getIoThread()
                                .executeAfter(sendResponse, count % 3 == 0 ? 0 : 500, TimeUnit.MILLISECONDS));
            } else {
                exchange.dispatch(this::serve);
            }
        }
    }

    /** Returns whether to reject a request. Only the reader thread calls this method. */
    private boolean shouldReject(String path, int count) {
        if (path.equals(EVERY_THIRD_PATH)) {
            return count % 3 == 0;
        }
        long now = time.nanoTime();
        if (now - windowStartNanos >= TimeUnit.SECONDS.toNanos(1)) {
            windowStartNanos = now;
            requestsInWindow = 0;
        }
        return path.equals(RATE_LIMITED_PATH) && ++requestsInWindow > RATE_LIMIT;
    }

    private boolean tryAdmit(HttpServerExchange exchange) {
        Optional<LoadShedder.Admitted> admission = shedder.admit(exchange.getRequestHeaders()::getFirst);
        if (admission.isEmpty()) {
            LoadShedder.setRejectionHeaders(
                    exchange.getRequestMethod().toString(),
                    (name, value) -> exchange.getResponseHeaders().put(new HttpString(name), value));
            exchange.setStatusCode(503).endExchange();
            return false;
        }
        exchange.addExchangeCompleteListener((completedExchange, next) -> {
            admission.get().end(completedExchange.getStatusCode());
            next.proceed();
        });
        return true;
    }

    private void serve(HttpServerExchange exchange) {
        long start = time.nanoTime();
        Spent initialUsage = Spent.now();
        work.run();
        cpuTimes.add(Spent.now().since(initialUsage).cpuNanos());
        long endNanos = start + TimeUnit.MILLISECONDS.toNanos(SERVICE_TIME_MILLIS);
        for (long remainingNanos = endNanos - time.nanoTime();
                remainingNanos > 0;
                remainingNanos = endNanos - time.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
        }
        String report = shedder.report();
        if (report != null) {
            exchange.getResponseHeaders().put(new HttpString(RollcallHeaders.LOAD_METRICS), report);
        }
        exchange.getResponseSender().send("done");
    }
}
