package io.rollcall.spring.internal.call;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@code RestClient.Builder} or {@code WebClient.Builder} so that load balancing always runs after the
 * application's interceptors and filters. Spring's builders offer no way to enforce that order. Builders returned by
 * {@code clone()} and {@code mutate()} are wrapped as well.
 *
 * <p>This class uses a JDK proxy, because the builder interfaces differ between Spring Framework 6 and 7.
 */
public final class BuilderProxy<B> implements InvocationHandler {
    private static final Set<String> LIBRARY_SETTERS = Set.of("requestFactory", "clientConnector");

    private final Class<B> type;
    private final Class<?> clientType;
    private final Object target;
    private final Hooks<B> hooks;

    /** Callbacks for builder operations. Each callback receives the underlying builder, not the proxy. */
    public interface Hooks<B> {
        /** Called after a request factory or a connector has been set on {@code builder}. */
        default void onLibraryChange(B builder, Object library) {}

        /** Called before a client is built. Returns the builder to use. */
        default B beforeBuild(B builder) {
            return builder;
        }

        /** Called with the builder that a client's {@code mutate()} returns. */
        default void onMutate(B builder) {}
    }

    private BuilderProxy(Class<B> type, Object target, Hooks<B> hooks) {
        this.type = type;
        this.clientType = Objects.requireNonNull(type.getEnclosingClass());
        this.target = target;
        this.hooks = hooks;
    }

    public static <B> B of(Class<B> type, B builder, Hooks<B> hooks) {
        return type.cast(new BuilderProxy<>(type, builder, hooks).newProxy(type));
    }

    private Object newProxy(Class<?> proxyType) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {proxyType}, this);
    }

    @Override
    @SuppressWarnings("unchecked") // The argument of apply() is a Consumer of the builder type.
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        Object argument = arguments == null ? null : arguments[0];
        if (name.equals("apply") && argument != null) {
            ((Consumer<Object>) argument).accept(proxy);
            return proxy;
        }
        if (name.equals("equals")) {
            // If equals() were forwarded to the wrapped object, the proxy would not equal itself.
            return proxy == argument;
        }
        Object result;
        try {
            result = method.invoke(name.equals("build") ? hooks.beforeBuild(type.cast(target)) : target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (LIBRARY_SETTERS.contains(name) && argument != null) {
            hooks.onLibraryChange(type.cast(target), argument);
        } else if (name.equals("mutate")) {
            hooks.onMutate(type.cast(result));
        }
        if (result == target) {
            return proxy;
        }
        Class<?> returnType = method.getReturnType();
        boolean isBuilderOrClient = returnType == type || returnType == clientType;
        return isBuilderOrClient && result != null
                ? new BuilderProxy<>(type, result, hooks).newProxy(returnType)
                : result;
    }
}
