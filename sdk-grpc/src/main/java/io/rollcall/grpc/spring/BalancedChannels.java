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
 * Makes Spring Boot's gRPC channels use Rollcall if their target starts with {@code rollcall:}. The service config from
 * the properties is kept, including its retries and any load balancing policy. Thread-safe.
 *
 * <p>In Spring Boot 4.2.0, {@code health.enabled} drops a service config that a customizer has set, but not one from
 * the properties.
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

    /**
     * Configures the channel if its target uses the {@code rollcall} scheme.
     *
     * @param name the channel's name in the properties, or its target
     */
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
                // Set the default deadline before Rollcall's interceptor runs. Spring Boot's own interceptor would run
                // after Rollcall has copied the incoming request's deadline to the call.
                builder.intercept(new DefaultDeadlineSetupClientInterceptor(deadline));
            }
        }
    }
}
