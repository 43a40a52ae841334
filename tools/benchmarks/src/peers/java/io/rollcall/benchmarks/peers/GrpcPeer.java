package io.rollcall.benchmarks.peers;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ChannelLogger;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.ResolvedAddresses;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.LoadBalancer.SubchannelStateListener;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.internal.PickSubchannelArgsImpl;
import io.grpc.xds.shaded.com.github.xds.data.orca.v3.OrcaLoadReport;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.overload.Picker;
import io.rollcall.benchmarks.pick.Fleet;
import io.rollcall.grpc.RollcallGrpc;
import io.rollcall.grpc.internal.ServiceResolverProvider;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The adapter for gRPC's load balancers. It uses fake subchannels that are ready without a connection. */
final class GrpcPeer {
    private static final int HASHES = 1_024;

    private GrpcPeer() {}

    /** Creates the ring hash policy. Each request has a precomputed hash, as it would with xDS. */
    static Peer ringHash(int n) {
        Channel channel = channel("ring_hash_experimental", n);
        CallOptions.Key<Long> hash = hashKey();
        SplittableRandom random = new SplittableRandom(1);
        List<LoadBalancer.PickSubchannelArgs> requests = IntStream.range(0, HASHES)
                .mapToObj(i -> args(CallOptions.DEFAULT.withOption(hash, random.nextLong())))
                .toList();
        // The policy connects each subchannel on its first request, and then publishes a new picker.
        requests.forEach(request -> channel.latestPicker().pickSubchannel(request));
        SubchannelPicker picker = channel.readyPicker();
        AtomicInteger next = new AtomicInteger();
        return () -> picker.pickSubchannel(requests.get(next.getAndIncrement() & HASHES - 1));
    }

    /** Returns the call option for the request hash, which is not public in gRPC. */
    @SuppressWarnings("unchecked")
    private static CallOptions.Key<Long> hashKey() {
        try {
            Field key = Class.forName("io.grpc.xds.XdsNameResolver").getDeclaredField("RPC_HASH_KEY");
            key.setAccessible(true);
            return (CallOptions.Key<Long>) key.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("grpc: cannot find the request hash key in this gRPC version", e);
        }
    }

    static Peer of(String policy, int n) {
        SubchannelPicker picker = channel(policy, n).readyPicker();
        LoadBalancer.PickSubchannelArgs args = args(CallOptions.DEFAULT);
        return () -> picker.pickSubchannel(args);
    }

    /** Creates Rollcall's gRPC policy for a channel to {@link Fleet#SERVICE}. */
    static Peer rollcall(Rollcall rollcall) {
        Channel channel = new Channel(RollcallGrpc.POLICY);
        NameResolver.Args args = NameResolver.Args.newBuilder()
                .setDefaultPort(80)
                .setProxyDetector(target -> null)
                .setSynchronizationContext(channel.syncContext)
                .setServiceConfigParser(new NoServiceConfig())
                .setArg(ServiceResolverProvider.ROLLCALL, rollcall)
                .build();
        URI target = URI.create(RollcallGrpc.SCHEME + ":///" + Fleet.SERVICE);
        Objects.requireNonNull(new ServiceResolverProvider().newNameResolver(target, args))
                .start(new NameResolver.Listener2() {
                    @Override
                    public void onResult(NameResolver.ResolutionResult result) {
                        channel.balancer.acceptResolvedAddresses(ResolvedAddresses.newBuilder()
                                .setAddresses(result.getAddressesOrError().getValue())
                                .setAttributes(result.getAttributes())
                                .build());
                    }

                    @Override
                    public void onError(Status error) {
                        throw error.asRuntimeException();
                    }
                });
        AtomicReference<CallOptions> options = new AtomicReference<>(CallOptions.DEFAULT);
        ManagedChannelBuilder<?> builder = ManagedChannelBuilder.forTarget(target.toString())
                .intercept(new ClientInterceptor() {
                    @Override
                    public <Q, R> ClientCall<Q, R> interceptCall(
                            MethodDescriptor<Q, R> method, CallOptions callOptions, io.grpc.Channel next) {
                        options.set(callOptions); // Capture the call options that Rollcall adds for its picker.
                        return next.newCall(method, callOptions);
                    }
                });
        ManagedChannel managedChannel = RollcallGrpc.balance(builder, rollcall).build();
        for (int i = 0; i < HASHES; i++) { // Each call may connect to one more instance.
            managedChannel.newCall(GreeterProcess.GREET, CallOptions.DEFAULT);
            channel.latestPicker().pickSubchannel(args(Objects.requireNonNull(options.get())));
        }
        managedChannel.newCall(GreeterProcess.GREET, CallOptions.DEFAULT);
        managedChannel.shutdownNow();
        LoadBalancer.PickSubchannelArgs call = args(Objects.requireNonNull(options.get()));
        return () -> channel.latestPicker().pickSubchannel(call);
    }

    private static final class NoServiceConfig extends NameResolver.ServiceConfigParser {
        @Override
        public ConfigOrError parseServiceConfig(Map<String, ?> rawConfig) {
            return ConfigOrError.fromConfig(rawConfig);
        }
    }

    /** Creates gRPC's weighted round robin for real calls to servers that report their load. */
    static Picker weightedRoundRobin() {
        Channel channel = new Channel("weighted_round_robin");
        LoadBalancer.PickSubchannelArgs args = args(CallOptions.DEFAULT);
        return new Picker() {
            @Override
            public void update(List<Integer> ports) {
                channel.resolve(ports.stream()
                        .map(port -> new InetSocketAddress("127.0.0.1", port))
                        .toList());
            }

            @Override
            public Picked pick() {
                return new ReportingPick(channel.readyPicker().pickSubchannel(args));
            }
        };
    }

    /** A pick that passes load reports to gRPC in the call's trailers. */
    private record ReportingPick(LoadBalancer.PickResult result) implements Picker.Picked {
        private static final Metadata.Key<byte[]> TRAILER =
                Metadata.Key.of("endpoint-load-metrics-bin", Metadata.BINARY_BYTE_MARSHALLER);
        private static final Pattern METRIC = Pattern.compile("(\\w+)=([0-9.]+)");

        @Override
        public int port() {
            EquivalentAddressGroup addresses =
                    Objects.requireNonNull(result.getSubchannel()).getAddresses();
            return ((InetSocketAddress) addresses.getAddresses().get(0)).getPort();
        }

        @Override
        public void onLoadReport(@Nullable String load) {
            if (load == null) {
                return;
            }
            Map<String, Double> metrics = METRIC.matcher(load)
                    .results()
                    .collect(Collectors.toMap(match -> match.group(1), match -> Double.parseDouble(match.group(2))));
            Metadata trailers = new Metadata();
            trailers.put(
                    TRAILER,
                    OrcaLoadReport.newBuilder()
                            .setRpsFractional(metrics.getOrDefault("rps_fractional", 0.0))
                            .setApplicationUtilization(metrics.getOrDefault("application_utilization", 0.0))
                            .setEps(metrics.getOrDefault("eps", 0.0))
                            .build()
                            .toByteArray());
            Objects.requireNonNull(result.getStreamTracerFactory())
                    .newClientStreamTracer(
                            ClientStreamTracer.StreamInfo.newBuilder().build(), new Metadata())
                    .inboundTrailers(trailers);
        }
    }

    private static LoadBalancer.PickSubchannelArgs args(CallOptions options) {
        return new PickSubchannelArgsImpl(
                GreeterProcess.GREET, new Metadata(), options, new LoadBalancer.PickDetailsConsumer() {});
    }

    private static Channel channel(String policy, int n) {
        Channel channel = new Channel(policy);
        channel.resolve(IntStream.range(0, n)
                .mapToObj(i -> new InetSocketAddress(Fleet.host(i), 8080))
                .toList());
        return channel;
    }

    /** A fake channel whose subchannels become ready as soon as a connection is requested. */
    private static final class Channel extends LoadBalancer.Helper {
        private final SynchronizationContext syncContext = new SynchronizationContext((thread, failure) -> {
            throw new IllegalStateException(failure);
        });
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "grpc-peer");
            thread.setDaemon(true);
            return thread;
        });
        private final LoadBalancer balancer;
        private final @Nullable ConfigOrError config;
        private volatile @Nullable SubchannelPicker picker;
        private volatile ConnectivityState state = ConnectivityState.IDLE;

        Channel(String policy) {
            LoadBalancerProvider provider =
                    LoadBalancerRegistry.getDefaultRegistry().getProvider(policy);
            if (provider == null) {
                throw new IllegalStateException("grpc: no provider for " + policy);
            }
            balancer = provider.newLoadBalancer(this);
            config = provider.parseLoadBalancingPolicyConfig(Map.of());
        }

        void resolve(List<InetSocketAddress> addresses) {
            syncContext.execute(() -> balancer.acceptResolvedAddresses(ResolvedAddresses.newBuilder()
                    .setAddresses(
                            addresses.stream().map(EquivalentAddressGroup::new).toList())
                    .setLoadBalancingPolicyConfig(config == null ? null : config.getConfig())
                    .build()));
        }

        SubchannelPicker latestPicker() {
            SubchannelPicker currentPicker = picker;
            if (currentPicker == null) {
                throw new IllegalStateException("grpc: no picker");
            }
            return currentPicker;
        }

        SubchannelPicker readyPicker() {
            if (state != ConnectivityState.READY) {
                throw new IllegalStateException("grpc: no picker for ready subchannels");
            }
            return latestPicker();
        }

        @Override
        public Subchannel createSubchannel(CreateSubchannelArgs args) {
            return new FakeSubchannel(args, syncContext);
        }

        @Override
        public void updateBalancingState(ConnectivityState newState, SubchannelPicker newPicker) {
            state = newState;
            picker = newPicker;
        }

        @Override
        public String getChannelTarget() {
            return Fleet.SERVICE;
        }

        @Override
        public SynchronizationContext getSynchronizationContext() {
            return syncContext;
        }

        @Override
        public ScheduledExecutorService getScheduledExecutorService() {
            return timer;
        }

        @Override
        public ChannelLogger getChannelLogger() {
            return new NoOpLogger();
        }

        @Override
        public void refreshNameResolution() {}

        @Override
        public ManagedChannel createOobChannel(EquivalentAddressGroup group, String authority) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String getAuthority() {
            return Fleet.SERVICE;
        }
    }

    private static final class FakeSubchannel extends Subchannel {
        private final CreateSubchannelArgs args;
        private final SynchronizationContext syncContext;
        private @Nullable SubchannelStateListener listener;

        FakeSubchannel(CreateSubchannelArgs args, SynchronizationContext syncContext) {
            this.args = args;
            this.syncContext = syncContext;
        }

        @Override
        public void start(SubchannelStateListener stateListener) {
            listener = stateListener;
            publish(ConnectivityState.IDLE);
        }

        @Override
        public void requestConnection() {
            publish(ConnectivityState.CONNECTING);
            publish(ConnectivityState.READY);
        }

        private void publish(ConnectivityState state) {
            syncContext.execute(() -> {
                if (listener != null) {
                    listener.onSubchannelState(ConnectivityStateInfo.forNonError(state));
                }
            });
        }

        @Override
        public void shutdown() {}

        @Override
        public List<EquivalentAddressGroup> getAllAddresses() {
            return args.getAddresses();
        }

        @Override
        public Attributes getAttributes() {
            return args.getAttributes();
        }

        @Override
        public ChannelLogger getChannelLogger() {
            return new NoOpLogger();
        }
    }

    private static final class NoOpLogger extends ChannelLogger {
        @Override
        public void log(ChannelLogLevel level, String message) {}

        @Override
        public void log(ChannelLogLevel level, String format, Object... args) {}
    }
}
