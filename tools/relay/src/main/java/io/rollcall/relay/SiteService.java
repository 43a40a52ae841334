package io.rollcall.relay;

import io.rollcall.internal.lease.ManagedRegistration;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.LeasedInstance;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import io.rollcall.relay.StoredServices.Ended;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One service: what the registry upstream lists of it, beside what has registered in the site.
 *
 * <p>An instance of the site is also listed upstream, since the relay forwards it. That list is older: it may still
 * have an instance that has left, for as long as the line is cut. So the site knows best about the generations that it
 * has seen, and the list only about others. One thing in it comes from elsewhere: a status that the instance never
 * reported is an operator's, and prevails.
 *
 * <p>Not threadsafe: used by the relay's own thread.
 */
final class SiteService {
    private static final Set<InstanceStatus> OPERATORS_STATUSES =
            EnumSet.of(InstanceStatus.DRAINING, InstanceStatus.DOWN);

    /** Both relays may think that an instance is theirs, if they do not reach each other: that must end. */
    private static final int MOST_REMOVALS = 3;

    private final String name;
    /** The instances that have registered in the site, by id, until neither site nor upstream lists them. */
    private final Map<String, Seen> seen = new HashMap<>();
    /** What the server lists of each instance upstream. Those that have not changed are the same objects as before. */
    private IdentityHashMap<ServiceInstance, RegisteredInstance> held = new IdentityHashMap<>();

    /** The newest generation of an instance. */
    private static final class Seen {
        final long generation;
        final String address;
        final Set<InstanceStatus> reported = EnumSet.noneOf(InstanceStatus.class);
        boolean isInSite;
        /** That of this relay upstream, also after its end. */
        @Nullable
        ManagedRegistration forwarded;

        /** How often it may still be removed upstream after it has left. */
        final AtomicInteger removals = new AtomicInteger(MOST_REMOVALS);

        final AtomicBoolean isRemoving = new AtomicBoolean();

        Seen(long generation, String address) {
            this.generation = generation;
            this.address = address;
        }
    }

    /** @param ended the instances that had ended before this relay started */
    SiteService(String name, Set<Ended> ended) {
        this.name = name;
        ended.forEach(one -> seen.put(one.id(), new Seen(one.generation(), one.address())));
    }

    /** The instances that have ended in the site while they are listed upstream. */
    Set<Ended> ended() {
        return seen.entrySet().stream()
                .filter(one -> !one.getValue().isInSite)
                .map(one -> new Ended(one.getKey(), one.getValue().generation, one.getValue().address))
                .collect(Collectors.toSet());
    }

    /** Whether no instance of the site is known. */
    boolean isEmpty() {
        return seen.isEmpty();
    }

    private static String address(String host, int port) {
        return host + " " + port;
    }

    /**
     * Brings the site's registry and the others up to date.
     *
     * @param listed what the registry upstream lists; null if that is not known yet
     * @param above registers the site's instances there
     * @param beside registers them at the other relay; null if there is none
     */
    void refresh(
            MockRegistry site,
            @Nullable Collection<ServiceInstance> listed,
            Forwarding above,
            @Nullable Forwarding beside) {
        Map<String, ServiceInstance> upstream = new LinkedHashMap<>();
        if (listed != null) {
            listed.forEach(instance -> upstream.put(instance.id(), instance));
        }
        Map<String, RegisteredInstance> inSite = new HashMap<>();
        Map<String, ServiceInstance> here = new HashMap<>();
        for (LeasedInstance leased : site.leased(name)) {
            RegisteredInstance instance = leased.instance();
            String id = instance.id();
            Seen known = seen(leased);
            // Decided before the operator's word is obeyed: this instance still has the status of the last one.
            InstanceStatus own = leased.drained() ? InstanceStatus.UP : SiteInstances.status(instance);
            ServiceInstance echo = upstream.get(id);
            if (echo != null && echo.generation() == known.generation) {
                boolean isLastResort = echo.metadata(Metadata.LAST_RESORT) != null;
                obey(site, leased, known, isLastResort ? InstanceStatus.UP : echo.status());
            }
            inSite.put(id, instance);
            if (leased.heardHere()) {
                here.put(id, SiteInstances.toSdk(instance, own));
            }
        }
        seen.forEach((id, known) -> known.isInSite = inSite.containsKey(id));
        if (listed != null) {
            seen.keySet().removeIf(id -> !inSite.containsKey(id) && !upstream.containsKey(id));
        }
        site.hold(name, listed == null ? null : fromElsewhere(upstream.values()));
        above.keep(name, here, inSite.keySet());
        seen.forEach((id, known) -> known.forwarded = above.registration(name, id, known.forwarded));
        if (beside != null) {
            beside.keep(name, here, inSite.keySet());
        }
        if (above.concerns(name)) {
            upstream.values().stream()
                    .filter(instance -> !inSite.containsKey(instance.id()) && !isFromElsewhere(instance))
                    .forEach(instance -> remove(instance, above));
        }
    }

    /** Converts what has changed. */
    private List<RegisteredInstance> fromElsewhere(Collection<ServiceInstance> upstream) {
        IdentityHashMap<ServiceInstance, RegisteredInstance> now = new IdentityHashMap<>();
        List<RegisteredInstance> inOrder = new ArrayList<>();
        for (ServiceInstance instance : upstream) {
            if (isFromElsewhere(instance)) {
                RegisteredInstance before = held.get(instance);
                RegisteredInstance converted = before == null ? SiteInstances.toServer(instance) : before;
                if (converted != null) {
                    now.put(instance, converted);
                    inOrder.add(converted);
                }
            }
        }
        held = now;
        return inOrder;
    }

    private void remove(ServiceInstance left, Forwarding above) {
        Seen known = seen.get(left.id());
        if (known == null) {
            return;
        }
        ManagedRegistration forwarded = known.forwarded;
        if (forwarded != null && known.removals.get() > 0 && known.isRemoving.compareAndSet(false, true)) {
            above.remove(forwarded, done -> {
                known.removals.addAndGet(done ? -1 : 0);
                known.isRemoving.set(false);
            });
        }
    }

    private Seen seen(LeasedInstance leased) {
        RegisteredInstance instance = leased.instance();
        Seen known = seen.get(instance.id());
        if (known == null || known.generation < SiteInstances.generation(instance)) {
            known = new Seen(SiteInstances.generation(instance), address(instance.ip(), instance.port()));
            seen.put(instance.id(), known);
        }
        if (!leased.drained()) {
            known.reported.add(SiteInstances.status(instance));
        }
        return known;
    }

    private void obey(MockRegistry site, LeasedInstance leased, Seen known, InstanceStatus listed) {
        boolean isOperators = OPERATORS_STATUSES.contains(listed) && !known.reported.contains(listed);
        if (isOperators != leased.drained()) {
            site.drain(name, leased.instance().id(), isOperators);
        }
    }

    private boolean isFromElsewhere(ServiceInstance listed) {
        Seen known = seen.get(listed.id());
        return known == null
                || listed.generation() > known.generation
                || !known.address.equals(address(listed.host(), listed.port()));
    }
}
