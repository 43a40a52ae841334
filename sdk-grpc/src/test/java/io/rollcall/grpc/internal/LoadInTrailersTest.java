package io.rollcall.grpc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.EquivalentAddressGroup;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoadInTrailersTest {
    private static final Metadata.Key<byte[]> LOAD =
            Metadata.Key.of("endpoint-load-metrics-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final int CALLS_PER_SECOND = 60;

    private final AtomicLong nanos = new AtomicLong();
    private final TimeSource time = new TimeSource() {
        @Override
        public long nanoTime() {
            return nanos.get();
        }

        @Override
        public long currentTimeMillis() {
            return nanos.get() / 1_000_000;
        }
    };
    private final LoadBalancer balancer = LoadBalancer.builder("greeter")
            .randomness(Randomness.seeded(1))
            .policy(ServicePolicy.builder()
                    .strategy("smooth-weighted-round-robin")
                    .loadWeights(LoadWeights.byUtilization())
                    .build())
            .clock(time)
            .build();

    @SuppressWarnings("NullAway") // A connection that stays healthy.
    private final Connection connection = new Connection(
            null,
            null,
            null,
            null,
            new EquivalentAddressGroup(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));

    /** Each instance reports 30 calls in the last second. The large instance reports 25% utilization. */
    @Test
    void sendsMoreCallsToInstanceWithMoreCapacity() {
        balancer.update(List.of(instance("small", 1), instance("large", 2)));
        for (int second = 0; second < 30; second++) {
            callForASecond();
        }

        Map<String, Integer> calls = callForASecond();

        assertThat(calls.getOrDefault("large", 0)).isGreaterThan(2 * calls.getOrDefault("small", 0));
    }

    private Map<String, Integer> callForASecond() {
        Map<String, Integer> calls = new HashMap<>();
        for (int i = 0; i < CALLS_PER_SECOND; i++) {
            Selection selection = balancer.select(RequestContext.empty());
            String id = selection.instance().id();
            Metadata trailers = new Metadata();
            trailers.put(LOAD, message(30, id.equals("large") ? 0.2 : 0.8));
            CallTracer attempt =
                    new CallTracer(new GrpcCall(METHOD, CallOptions.DEFAULT, false), selection, null, connection);
            attempt.outboundHeaders();
            attempt.inboundTrailers(trailers);
            attempt.streamClosed(Status.OK);
            calls.merge(id, 1, Integer::sum);
        }
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        balancer.tick();
        return calls;
    }

    /** Encodes an OrcaLoadReport with rps_fractional (field 6) and application_utilization (field 9). */
    private static byte[] message(double callsPerSecond, double utilization) {
        return ByteBuffer.allocate(18)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) (6 << 3 | 1))
                .putDouble(callsPerSecond)
                .put((byte) (9 << 3 | 1))
                .putDouble(utilization)
                .array();
    }

    private static ServiceInstance instance(String id, int port) {
        return ServiceInstance.named("greeter")
                .id(id)
                .host("127.0.0.1")
                .port(port)
                .build();
    }

    private static final MethodDescriptor.Marshaller<InputStream> NO_MESSAGES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    };
    private static final MethodDescriptor<?, ?> METHOD = MethodDescriptor.newBuilder(NO_MESSAGES, NO_MESSAGES)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("greeter.Greeter/Greet")
            .build();
}
