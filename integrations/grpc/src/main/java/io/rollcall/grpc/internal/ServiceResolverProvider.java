package io.rollcall.grpc.internal;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.rollcall.Rollcall;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Resolves targets such as {@code rollcall:///greeter}. grpc-java finds it through {@code ServiceLoader}, and each
 * channel hands it the {@link Rollcall} to ask, so that a process may have several. Stateless.
 */
public final class ServiceResolverProvider extends NameResolverProvider {
    /** The scheme of targets. */
    public static final String SCHEME = "rollcall";

    /** The argument of a channel that says whom to ask. */
    public static final NameResolver.Args.Key<Rollcall> ROLLCALL = NameResolver.Args.Key.create(SCHEME);

    /** Created by grpc-java. */
    public ServiceResolverProvider() {}

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** The lowest: a target without a scheme, as other libraries have them, is never ours. */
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
                    + " build it by RollcallGrpc.channel(rollcall, \"" + path.substring(1)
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
