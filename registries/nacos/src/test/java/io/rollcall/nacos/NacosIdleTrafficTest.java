package io.rollcall.nacos;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.rollcall.Rollcall;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.NacosProcess;
import io.rollcall.testing.process.RealTime;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Measures idle clients of 20 services for a whole renewal period. Prints the figures for performance.md. */
@Tag("slow")
class NacosIdleTrafficTest {
    private static final int GRPC_OFFSET = 1_000;
    /** The measurement covers the minutes 2 to 17, and the only renewal is between the minutes 13 and 17. */
    private static final Duration STARTUP_DELAY = Duration.ofMinutes(2);

    private static final int MINUTES_WITHOUT_RENEWAL = 10;
    private static final int TOTAL_MINUTES = 15;

    @AutoClose
    private final NacosProcess nacos = NacosProcess.start(NacosProcess.Version.V3_1);

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable closeable : closeables) {
            closeable.close();
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void costsNoMoreThanNacosClientBetweenRenewals() throws NacosException {
        List<String> smallServices = addServices(10);
        List<String> largeServices = addServices(100);
        Meter smallPeer = watchWithNacosClient(smallServices, 10);
        Meter largePeer = watchWithNacosClient(largeServices, 100);
        Meter smallClient = watchWithRollcall(smallServices, 10);
        Meter largeClient = watchWithRollcall(largeServices, 100);
        List<Meter> meters = List.of(smallPeer, largePeer, smallClient, largeClient);

        for (int minute = 0; minute <= TOTAL_MINUTES; minute++) {
            RealTime.sleep(minute == 0 ? STARTUP_DELAY : Duration.ofMinutes(1));
            meters.forEach(Meter::recordSample);
        }

        meters.forEach(Meter::printFigures);
        assertThat(smallClient.kilobytesPerMinute(MINUTES_WITHOUT_RENEWAL))
                .isLessThanOrEqualTo(smallPeer.kilobytesPerMinute(MINUTES_WITHOUT_RENEWAL));
        assertThat(largeClient.kilobytesPerMinute(MINUTES_WITHOUT_RENEWAL))
                .isLessThanOrEqualTo(largePeer.kilobytesPerMinute(MINUTES_WITHOUT_RENEWAL));
        // The lower limits show that a renewal was included. The upper limits are 10% of one fetch per TTL.
        assertThat(smallClient.kilobytesPerMinute(TOTAL_MINUTES)).isBetween(3.0, 9.0);
        assertThat(largeClient.kilobytesPerMinute(TOTAL_MINUTES)).isBetween(30.0, 80.0);
    }

    private List<String> addServices(int size) throws NacosException {
        NamingService writer = connectNacosClient(nacos.port());
        List<Instance> instances = IntStream.rangeClosed(1, size)
                .mapToObj(i -> NacosFleetContract.instanceAt("10.0.0." + i))
                .toList();
        instances.forEach(instance -> instance.addMetadata("version", "1.4.0"));
        List<String> names =
                IntStream.range(0, 20).mapToObj(i -> "svc" + size + "-" + i).toList();
        for (String name : names) {
            // Nacos rejects writes for some seconds after it has started.
            await().ignoreExceptions()
                    .untilAsserted(() -> writer.batchRegisterInstance(name, "DEFAULT_GROUP", instances));
        }
        return names;
    }

    private Meter watchWithRollcall(List<String> names, int size) {
        Meter meter = new Meter("Rollcall, " + size + " instances");
        Rollcall client = LongTimeouts.builder(URI.create("nacos://127.0.0.1:" + meter.port))
                .prefetch(names.toArray(String[]::new))
                .build();
        closeables.push(client);
        names.forEach(name -> client.service(name).awaitInstances(size, AWAIT_TIMEOUT));
        return meter;
    }

    private Meter watchWithNacosClient(List<String> names, int size) throws NacosException {
        Meter meter = new Meter("nacos-client, " + size + " instances");
        NamingService client = connectNacosClient(meter.port);
        for (String name : names) {
            await().ignoreExceptions().until(() -> client.getAllInstances(name).size() == size);
        }
        return meter;
    }

    private NamingService connectNacosClient(int port) throws NacosException {
        NamingService client = NamingFactory.createNamingService("127.0.0.1:" + port);
        closeables.push(client::shutDown);
        return client;
    }

    private record Sample(long requests, long bytes) {}

    /** Counts the traffic of one client on both ports of the server. */
    private final class Meter {
        final String name;
        final int port = NacosProcess.freePorts();
        final TcpProxy http = startProxy(0);
        final TcpProxy grpc = startProxy(GRPC_OFFSET);
        final List<Sample> samples = new ArrayList<>();

        Meter(String name) {
            this.name = name;
        }

        TcpProxy startProxy(int offset) {
            TcpProxy proxy = TcpProxy.to(new InetSocketAddress("127.0.0.1", nacos.port() + offset), port + offset);
            closeables.push(proxy);
            return proxy;
        }

        void recordSample() {
            samples.add(new Sample(http.requests() + grpc.requests(), http.bytes() + grpc.bytes()));
        }

        double kilobytesPerMinute(int minutes) {
            return (samples.get(minutes).bytes() - samples.get(0).bytes()) / 1_000.0 / minutes;
        }

        void printFigures() {
            long requests =
                    samples.get(TOTAL_MINUTES).requests() - samples.get(0).requests();
            System.out.printf(
                    "%s: %d requests and %.1f KB per minute, %.1f KB between renewals%n",
                    name,
                    requests / TOTAL_MINUTES,
                    kilobytesPerMinute(TOTAL_MINUTES),
                    kilobytesPerMinute(MINUTES_WITHOUT_RENEWAL));
        }
    }
}
