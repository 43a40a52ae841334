package io.rollcall.grpc.spring;

import io.grpc.ManagedChannelBuilder;
import io.rollcall.Rollcall;
import io.rollcall.grpc.RollcallGrpc;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientProperties;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientProperties.Channel;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.client.interceptor.DefaultDeadlineSetupClientInterceptor;

/**
 * Has Rollcall balance the channels to its targets. The service config that the properties state is kept, with its
 * retries; a load balancing policy in it holds. Threadsafe.
 */
class BalancedChannels<B extends ManagedChannelBuilder<B>> implements GrpcChannelBuilderCustomizer<B> {
    private final Rollcall rollcall;
    private final GrpcClientProperties properties;
    private final Environment environment;

    BalancedChannels(Rollcall rollcall, GrpcClientProperties properties, Environment environment) {
        this.rollcall = rollcall;
        this.properties = properties;
        this.environment = environment;
    }

    /** @param name of the channel in the properties, or its target */
    @Override
    public void customize(String name, B builder) {
        Map<String, Channel> channels = properties.getChannel();
        Channel channel = channels.get(name);
        String target = environment.resolvePlaceholders(channel == null ? name : channel.getTarget());
        if (target.startsWith(RollcallGrpc.SCHEME + ":")) {
            RollcallGrpc.balance(builder, rollcall).intercept(HeadersToMetadata.INSTANCE);
            Channel settings = channel == null ? channels.getOrDefault("default", new Channel()) : channel;
            Duration deadline = settings.getDefault().getDeadline();
            if (deadline != null && deadline.toMillis() > 0) {
                // Boot's own comes too late: the call has the deadline of the request being served by then.
                builder.intercept(new DefaultDeadlineSetupClientInterceptor(deadline));
            }
        }
    }
}
