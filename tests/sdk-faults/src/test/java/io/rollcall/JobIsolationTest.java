package io.rollcall;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.event.RollcallListener;
import io.rollcall.health.HealthCheck;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.RegistrationOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Blocks all threads of one job. A proxy holds back requests to the registry, and rejects watches. */
@Isolated("replaces System.err")
class JobIsolationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> STUCK_SERVICES = List.of("stuck-1", "stuck-2", "stuck-3");
    private static final OkHttpClient PROXY_CLIENT = new OkHttpClient();

    enum Job {
        HEARTBEATS(2),
        FIRST_LOOKUPS(2),
        REFRESHES(2),
        EJECTIONS(2),
        LISTENERS(2),
        HEALTH_CHECKS(32),
        PROBES(8),
        DISK(1),
        LOG(1);

        final int limit;

        Job(int limit) {
            this.limit = limit;
        }
    }

    private final MockRegistry registry = MockRegistry.builder()
            .refreshCallers(false)
            .ttl(Duration.ofHours(1))
            .start();
    private final ExecutorService proxyThreads = Executors.newCachedThreadPool();
    private final PrintStream originalErr = System.err;
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final AtomicInteger blockedThreads = new AtomicInteger();
    private final Set<Job> workingJobs = ConcurrentHashMap.newKeySet();
    private volatile boolean blocksRequests;
    private HttpServer proxy;
    private Rollcall rollcall;
    private Registration registration;

    @TempDir
    private Path snapshots;

    @BeforeEach
    void connect() throws IOException {
        proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        proxy.setExecutor(proxyThreads);
        proxy.createContext("/", this::forwardRequest);
        proxy.start();
        rollcall = Rollcall.builder()
                .registry("http://127.0.0.1:" + proxy.getAddress().getPort())
                .registryTimeout(TIMEOUT.multipliedBy(2))
                .discoveryTtl(Duration.ofMillis(200))
                .snapshotDirectory(snapshots)
                .drainDelay(Duration.ZERO)
                .listener(new RollcallListener() {
                    @Override
                    public void onInstanceEjected(InstanceEjectedEvent event) {
                        workingJobs.add(Job.EJECTIONS);
                    }
                })
                .build();
    }

    @AfterEach
    void close() {
        System.setErr(originalErr);
        release.complete(null);
        rollcall.close();
        proxy.stop(0);
        proxyThreads.shutdownNow();
        registry.close();
    }

    @ParameterizedTest
    @EnumSource
    void continuesOtherJobsWhileOneIsBlocked(Job blockedJob) {
        List.of(1, 2, 3).forEach(port -> addInstance("users", port));
        addInstance("billing", 1);
        DiscoveredService users = rollcall.service("users");
        users.awaitInstances(3, TIMEOUT);
        blockJob(blockedJob);
        awaitCondition(() -> blockedThreads.get() >= blockedJob.limit);

        startAllJobs(users);

        await().pollInterval(Duration.ofMillis(10))
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(findWorkingJobs()).containsAll(EnumSet.complementOf(EnumSet.of(blockedJob))));
        assertThat(blockedThreads).hasValue(blockedJob.limit);
    }

    private void blockJob(Job job) {
        switch (job) {
            case HEARTBEATS -> {
                blocksRequests = true;
                STUCK_SERVICES.forEach(service -> rollcall.register(newInstance(service)));
            }
            case FIRST_LOOKUPS -> {
                blocksRequests = true;
                STUCK_SERVICES.forEach(service -> rollcall.service(service).ready());
            }
            case REFRESHES -> {
                STUCK_SERVICES.forEach(service -> addInstance(service, 1));
                STUCK_SERVICES.forEach(service -> rollcall.service(service).instances());
                blocksRequests = true;
            }
            case EJECTIONS -> fillExecutor(rollcall.threads::submitCompilation);
            case LISTENERS -> fillExecutor(rollcall.threads.callbacks());
            case HEALTH_CHECKS -> fillExecutor(rollcall.threads.health());
            case PROBES -> fillExecutor(this::runProbe);
            case DISK -> fillExecutor(rollcall.threads.disk());
            case LOG -> {
                System.setErr(new PrintStream(new OutputStream() {
                    @Override
                    public void write(int value) {
                        blockThread();
                    }
                }));
                rollcall.register(newInstance("logged"));
            }
        }
    }

    private void startAllJobs(DiscoveredService users) {
        registration = rollcall.register(newInstance("orders"));
        RegistrationOptions options = RegistrationOptions.builder()
                .healthCheck("database", () -> {
                    workingJobs.add(Job.HEALTH_CHECKS);
                    return HealthCheck.Result.up();
                })
                .build();
        rollcall.register(newInstance("checked"), options);
        rollcall.service("billing").ready();
        users.select(RequestContext.empty()).complete(Outcome.CONNECTION_REFUSED);
        addInstance("users", 4);
        rollcall.threads.callbacks().execute(() -> workingJobs.add(Job.LISTENERS));
        rollcall.threads.disk().execute(() -> workingJobs.add(Job.DISK));
        rollcall.threads.log().execute(() -> workingJobs.add(Job.LOG));
        runProbe(() -> workingJobs.add(Job.PROBES));
    }

    private Set<Job> findWorkingJobs() {
        if (registration.isUp()) {
            registration.drain(); // A second request shows that the job has survived logging the first.
        }
        if (registry.instances().stream()
                .anyMatch(instance -> instance.status().name().equals("DRAINING"))) {
            workingJobs.add(Job.HEARTBEATS);
        }
        if (rollcall.service("billing").cachedSnapshot().isPresent()) {
            workingJobs.add(Job.FIRST_LOOKUPS);
        }
        if (rollcall.service("users").instances().size() == 4) {
            workingJobs.add(Job.REFRESHES);
        }
        return workingJobs;
    }

    private void fillExecutor(Executor executor) {
        for (int i = 0; i < 100; i++) {
            executor.execute(this::blockThread);
        }
    }

    private void blockThread() {
        blockedThreads.incrementAndGet();
        release.join();
    }

    private void runProbe(Runnable task) {
        rollcall.threads.submitProbe(() -> {
            task.run();
            return true;
        });
    }

    private void addInstance(String service, int port) {
        registry.register(RegistrationRequest.of(service, "127.0.0.1", port).build());
    }

    private static ServiceInstance newInstance(String service) {
        return ServiceInstance.named(service).host("127.0.0.1").port(8080).build();
    }

    private static void awaitCondition(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT).until(condition);
    }

    private void forwardRequest(HttpExchange exchange) throws IOException {
        try (exchange) {
            if ("text/event-stream".equals(exchange.getRequestHeaders().getFirst("Accept"))) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (blocksRequests && (exchange.getRequestURI() + new String(body, UTF_8)).contains("stuck")) {
                blockThread();
            }
            Request request = new Request.Builder()
                    .url(registry.uri().resolve(exchange.getRequestURI()).toString())
                    .method(
                            exchange.getRequestMethod(),
                            body.length == 0 ? null : RequestBody.create(body, MediaType.get("application/json")))
                    .build();
            try (Response response = PROXY_CLIENT.newCall(request).execute()) {
                byte[] responseBody = response.body().bytes();
                exchange.getResponseHeaders().putAll(response.headers().toMultimap());
                exchange.sendResponseHeaders(response.code(), responseBody.length == 0 ? -1 : responseBody.length);
                exchange.getResponseBody().write(responseBody);
            }
        }
    }
}
