package io.rollcall.spring.http;

import io.rollcall.registry.security.Tls;
import io.rollcall.spring.internal.config.SslBundleTls;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Turns Spring Boot's SSL bundles into socket factories for the built-in clients, and follows the bundles' reloads. All
 * clients of a bundle get the same socket factory, so that they can share connections.
 *
 * <p><em>Concurrency:</em> thread-safe. The maps are guarded by this object's monitor.
 */
final class ClientBundles {
    private final @Nullable SslBundles bundles;
    private final Map<SslBundle, String> names = new IdentityHashMap<>();
    private final Map<Object, Sockets> sockets = new HashMap<>();
    private final @Nullable SslBundle defaultBundle;
    private final @Nullable String defaultBundleName;

    /** The TLS settings in the form that OkHttp needs. */
    record Sockets(SSLSocketFactory factory, X509TrustManager trustManager) {
        static Sockets of(Tls tls) {
            return new Sockets(tls.socketFactory(), tls.trustManager());
        }
    }

    ClientBundles(BeanFactory beans, Environment environment) {
        this.bundles = beans.getBeanProvider(SslBundles.class).getIfUnique();
        this.defaultBundle = HttpSettings.sslBundle(beans);
        this.defaultBundleName = environment.getProperty(HttpSettings.sslBundleProperty());
        if (defaultBundle != null) {
            nameOf(defaultBundle); // Spring Boot's settings keep this object, which has no name after a reload.
        }
    }

    /** Returns the sockets for the bundle of all HTTP clients, or null if the application has no such bundle. */
    @Nullable
    Sockets defaultSockets() {
        // Without Spring Boot's HTTP client module, there are no settings that have read the property.
        return of(
                defaultBundle == null && bundles != null && StringUtils.hasText(defaultBundleName)
                        ? bundles.getBundle(defaultBundleName)
                        : defaultBundle);
    }

    /** Returns the sockets for {@code bundle}, or null if {@code bundle} is null. */
    synchronized @Nullable Sockets of(@Nullable SslBundle bundle) {
        if (bundle == null) {
            return null;
        }
        String name = nameOf(bundle);
        return name == null
                ? sockets.computeIfAbsent(bundle, key -> Sockets.of(SslBundleTls.of(bundle)))
                : sockets.computeIfAbsent(name, key -> Sockets.of(SslBundleTls.watchBundle(name, bundles)));
    }

    /** Returns the name under which {@code bundle} is registered, or null if the application has created it itself. */
    private synchronized @Nullable String nameOf(SslBundle bundle) {
        if (bundles != null) {
            bundles.getBundleNames().forEach(name -> names.put(bundles.getBundle(name), name));
        }
        return names.get(bundle);
    }
}
