package io.rollcall.grpc.internal;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.rollcall.Rollcall;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Resolves targets such as {@code rollcall:///greeter}. grpc-java finds this provider through {@code ServiceLoader}.
 * Each channel passes its {@link Rollcall} as an argument, so different channels can use different {@code Rollcall}
 * objects. Stateless.
 */
public final class ServiceResolverProvider extends NameResolverProvider {
    /** The URI scheme of channel targets. */
    public static final String SCHEME = "rollcall";

    /** The name resolver argument that holds the channel's {@link Rollcall}. */
    public static final NameResolver.Args.Key<Rollcall> ROLLCALL = NameResolver.Args.Key.create(SCHEME);

    /** Creates the provider. Called by grpc-java. */
    public ServiceResolverProvider() {}

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Returns the lowest priority, so that targets without a scheme are left to other resolvers. */
    @Override
    protected int priority() {
        return 0;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(target.getScheme())) {
            return null;
        }
        String path = target.getPath();
        if (path == null || path.length() < 2 || target.getAuthority() != null) {
            throw new IllegalArgumentException("target: " + target + " (expected: rollcall:///SERVICE)");
        }
        Rollcall rollcall = args.getArg(ROLLCALL);
        if (rollcall == null) {
            throw new IllegalArgumentException("target: " + target + " (expected: a channel that has a Rollcall). Next:"
                    + " create the channel with RollcallGrpc.channel(rollcall, \"" + path.substring(1)
                    + "\"), or pass its builder to RollcallGrpc.balance(builder, rollcall). With Spring Boot, add"
                    + " rollcall-spring-boot-starter, and do not set rollcall.enabled=false.");
        }
        CallInterceptor interceptor = args.getArg(CallInterceptor.KEY);
        if (interceptor != null) {
            interceptor.setService(path.substring(1));
        }
        return new ServiceResolver(rollcall, path.substring(1), args);
    }
}
