package io.rollcall.internal.address;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address under which others reach this process, from the first of these sources that yields one:
 *
 * <ol>
 *   <li>the configured host,
 *   <li>an address within the preferred networks, in their order,
 *   <li>an address of the configured interface,
 *   <li>the local address of the route to the registry (a UDP socket is connected; no packet is sent),
 *   <li>any address that other hosts may reach.
 * </ol>
 *
 * Link-local addresses and those of container bridges are excluded, IPv6 scopes are removed, and loopback is used only
 * if the registry itself is on loopback. There are no reverse look-ups, and resolving the registry's name takes at most
 * 1 s. Immutable and threadsafe.
 */
public record OwnAddress(
        @Nullable String host,
        List<NetworkRange> preferred,
        @Nullable String interfaceName,
        Supplier<List<NetworkInterfaceInfo>> interfaces,
        Supplier<@Nullable InetAddress> route,
        boolean loopbackLast)
        implements HostAddress {
    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);
    private static final long PROBE_TIMEOUT_MILLIS = 1_000;
    private static final int ANY_PORT = 9;

    OwnAddress(
            @Nullable String host,
            List<String> preferredNetworks,
            @Nullable String interfaceName,
            Supplier<List<NetworkInterfaceInfo>> interfaces,
            Supplier<@Nullable InetAddress> route) {
        this(
                host,
                preferredNetworks.stream()
                        .map(cidr -> NetworkRange.parse("preferredNetworks", cidr))
                        .toList(),
                interfaceName,
                interfaces,
                route,
                false);
    }

    /**
     * Finds the address of this host.
     *
     * @param host the configured host, or null
     * @param preferredNetworks in CIDR form, the most preferred first
     * @param interfaceName such as {@code eth0}, or null
     * @param registry an endpoint of the registry, to which the route is determined
     * @param blocking runs the look-up of the registry's name, which may block
     * @throws IllegalArgumentException if a network is not in CIDR form
     */
    public static OwnAddress of(
            @Nullable String host,
            List<String> preferredNetworks,
            @Nullable String interfaceName,
            URI registry,
            Executor blocking) {
        return new OwnAddress(
                host, preferredNetworks, interfaceName, NetworkInterfaceInfo::all, () -> routeTo(registry, blocking));
    }

    /**
     * Returns a copy that, if {@code last}, uses loopback only if there is no other address: for a registry agent on
     * this host whose callers may be on other hosts.
     */
    public OwnAddress loopbackLast(boolean last) {
        return new OwnAddress(host, preferred, interfaceName, interfaces, route, last);
    }

    @Override
    public String get() {
        if (host != null) {
            return host;
        }
        List<NetworkInterfaceInfo> present = interfaces.get();
        InetAddress found = onConfiguredNetwork(present);
        if (found == null) {
            found = onRouteOrAny(present);
        }
        if (found == null) {
            throw noneAmong(present);
        }
        return text(found);
    }

    /** An interface that is down still counts, because its address works again when the link returns. */
    @Override
    public boolean isGone(String address) {
        InetAddress detected = host == null ? IpLiteral.parse(address).orElse(null) : null;
        try {
            return detected != null
                    && !detected.isLoopbackAddress()
                    && NetworkInterface.getByInetAddress(detected) == null;
        } catch (SocketException e) {
            LOG.debug("The network interfaces could not be listed", e);
            return false;
        }
    }

    /**
     * Never returns loopback, and never leaves the configured networks or interface. A registration does not move back,
     * so a fallback address would outlast a VPN that reconnects.
     */
    @Override
    public @Nullable String replacementFor(String gone) {
        boolean isRestricted = interfaceName != null
                || IpLiteral.parse(gone)
                        .filter(address -> preferred.stream().anyMatch(range -> range.contains(address)))
                        .isPresent();
        List<NetworkInterfaceInfo> present = interfaces.get();
        InetAddress found = onConfiguredNetwork(present);
        if (found == null && !isRestricted) {
            found = loopbackLast(true).onRouteOrAny(present);
        }
        return found == null || !isReachable(found) || text(found).equals(gone) ? null : text(found);
    }

    private @Nullable InetAddress onConfiguredNetwork(List<NetworkInterfaceInfo> present) {
        InetAddress found = inPreferredNetwork(present);
        return found == null ? onNamedInterface(present) : found;
    }

    // Loops rather than streams: each lambda delays the start of an application, and this runs once.

    private @Nullable InetAddress inPreferredNetwork(List<NetworkInterfaceInfo> present) {
        for (NetworkRange range : preferred) {
            for (NetworkInterfaceInfo nic : present) {
                for (InetAddress address : nic.addresses()) {
                    if (range.contains(address)) {
                        return address;
                    }
                }
            }
        }
        return null;
    }

    private @Nullable InetAddress onNamedInterface(List<NetworkInterfaceInfo> present) {
        InetAddress found = null;
        for (NetworkInterfaceInfo nic : present) {
            for (InetAddress address : nic.addresses()) {
                if (nic.name().equals(interfaceName) && !address.isLinkLocalAddress()) {
                    found = better(found, address);
                }
            }
        }
        if (interfaceName != null && found == null) {
            LOG.warn("interface: {} has no address here (expected: one of {})", interfaceName, names(present));
        }
        return found;
    }

    private @Nullable InetAddress onRouteOrAny(List<NetworkInterfaceInfo> present) {
        InetAddress onRoute = onRoute(present);
        if (onRoute != null && !(loopbackLast && onRoute.isLoopbackAddress())) {
            return onRoute;
        }
        InetAddress any = null;
        for (NetworkInterfaceInfo nic : present) {
            for (InetAddress address : nic.addresses()) {
                if (isReachable(address) && !nic.loopback() && !nic.isContainerBridge()) {
                    any = better(any, address);
                }
            }
        }
        return any == null && loopbackLast ? onRoute : any;
    }

    private @Nullable InetAddress onRoute(List<NetworkInterfaceInfo> present) {
        InetAddress local = route.get();
        if (local == null || local.isAnyLocalAddress() || local.isLinkLocalAddress()) {
            return null;
        }
        for (NetworkInterfaceInfo nic : present) {
            if (nic.isContainerBridge() && nic.addresses().contains(local)) {
                return null;
            }
        }
        return local;
    }

    private static boolean isReachable(InetAddress address) {
        return !address.isLinkLocalAddress() && !address.isLoopbackAddress();
    }

    /** IPv4 before IPv6, otherwise the first. */
    private static InetAddress better(@Nullable InetAddress found, InetAddress next) {
        return found == null || next.getAddress().length < found.getAddress().length ? next : found;
    }

    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        int scope = text.indexOf('%');
        return scope < 0 ? text : text.substring(0, scope);
    }

    private static IllegalStateException noneAmong(List<NetworkInterfaceInfo> present) {
        return new IllegalStateException("host: none was found that other hosts could reach, among the interfaces "
                + names(present) + ". Next: set the instance's host.");
    }

    private static String names(List<NetworkInterfaceInfo> present) {
        return present.stream().map(NetworkInterfaceInfo::name).toList().toString();
    }

    private static @Nullable InetAddress routeTo(URI registry, Executor blocking) {
        CompletableFuture<@Nullable InetAddress> probing =
                CompletableFuture.supplyAsync(() -> probing(registry), blocking);
        try {
            return probing.get(PROBE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("The route to {} could not be determined", registry.getHost(), e);
            return null;
        }
    }

    private static InetAddress probing(URI registry) {
        int port = registry.getPort() < 0 ? ANY_PORT : registry.getPort();
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(registry.getHost(), port));
            return ((InetSocketAddress) channel.getLocalAddress()).getAddress();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
