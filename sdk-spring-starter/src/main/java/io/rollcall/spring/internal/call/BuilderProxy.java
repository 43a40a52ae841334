package io.rollcall.spring.internal.call;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@code RestClient.Builder} or {@code WebClient.Builder}, so that balancing stays below whatever the
 * application adds to it. Spring's builders have no hooks for that. Copies of the builder, and the builders of its
 * clients, are wrapped, too. It is a JDK proxy, because the interfaces differ between Spring Framework 6 and 7.
 */
public final class BuilderProxy<B> implements InvocationHandler {
    private static final Set<String> LIBRARY_SETTERS = Set.of("requestFactory", "clientConnector");

    private final Class<B> type;
    private final Object target;
    private final Hooks<B> hooks;

    /** Receives Spring's own builders, not the proxies. */
    public interface Hooks<B> {
        /** Called after {@code builder} was given a request factory or a connector. */
        default void libraryChanged(B builder, Object library) {}

        /** Returns the builder that builds the client. */
        default B beforeBuild(B builder) {
            return builder;
        }

        /** Called with the builder that a client's {@code mutate()} returns. */
        default void mutated(B builder) {}
    }

    private BuilderProxy(Class<B> type, Object target, Hooks<B> hooks) {
        this.type = type;
        this.target = target;
        this.hooks = hooks;
    }

    public static <B> B of(Class<B> type, B builder, Hooks<B> hooks) {
        return type.cast(new BuilderProxy<>(type, builder, hooks).as(type));
    }

    private Object as(Class<?> shown) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {shown}, this);
    }

    @Override
    @SuppressWarnings("unchecked") // apply(Consumer<Builder>)
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        Object argument = arguments == null ? null : arguments[0];
        if (name.equals("apply") && argument != null) {
            ((Consumer<Object>) argument).accept(proxy);
            return proxy;
        }
        if (name.equals("equals")) {
            return proxy == argument; // The target knows no proxy.
        }
        Object result;
        try {
            result = method.invoke(name.equals("build") ? hooks.beforeBuild(type.cast(target)) : target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (LIBRARY_SETTERS.contains(name) && argument != null) {
            hooks.libraryChanged(type.cast(target), argument);
        } else if (name.equals("mutate")) {
            hooks.mutated(type.cast(result));
        }
        if (result == target) {
            return proxy;
        }
        Class<?> returned = method.getReturnType();
        boolean isBuilderOrClient = returned == type || returned == type.getEnclosingClass();
        return isBuilderOrClient && result != null ? new BuilderProxy<>(type, result, hooks).as(returned) : result;
    }
}
