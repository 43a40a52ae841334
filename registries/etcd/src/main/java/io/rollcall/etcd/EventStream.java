package io.rollcall.etcd;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.internal.watch.HttpStream;
import io.rollcall.registry.internal.watch.WatchEvents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import okhttp3.Response;
import okio.BufferedSource;
import tools.jackson.databind.JsonNode;

/**
 * One watch: lists the services, and then reads the events of all of them from one stream. etcd sends nothing while
 * nothing changes, so a silent stream may be broken: each stream is replaced after a while, and the next one begins
 * with what followed the last known event.
 *
 * <p>The lists are published only after etcd has confirmed the stream with {@code created}. A proxy that buffers
 * responses holds that message back, so the SDK keeps polling instead of trusting a watch that delivers nothing.
 *
 * <p>The watch ends when etcd fails: it does not reconnect, and a new watch begins with complete lists. A service that
 * etcd refuses to list affects that service only.
 *
 * <p><b>Concurrency.</b> It runs on one thread of its own; {@link #close} cancels its call from any other.
 */
final class EventStream extends HttpStream {
    private static final String OPERATION = "watching";
    /**
     * The most ranges that are watched. Over HTTP/1.1, etcd reads no further requests of a stream once it has responded
     * to the first, which were some fifty here.
     */
    private static final int MOST_RANGES = 8;

    private final Gateway gateway;
    private final Keys keys;
    private final Ranges ranges;
    private final List<FollowedService> services;
    /** Whether this user may not read all that is between the services. */
    private boolean isFenced;
    /** The listed views that wait for the next stream's confirmation, by service. */
    private final Map<String, ServiceView> unpublished = new LinkedHashMap<>();
    /** Whether the services were listed right before the current stream, so that its token was valid. */
    private boolean isAfterList;

    EventStream(Gateway gateway, Keys keys, Ranges ranges, EtcdViews views, Set<String> services, WatchEvents events) {
        super(events);
        this.gateway = gateway;
        this.keys = keys;
        this.ranges = ranges;
        this.services = services.stream()
                .sorted()
                .map(name -> new FollowedService(name, views))
                .toList();
    }

    @Override
    public void run() {
        try {
            List<FollowedService> listed = List.of();
            while (!events.isOver()) {
                isAfterList = listed.size() < services.size();
                if (isAfterList) {
                    listed = list();
                }
                if (!follow(listed)) {
                    listed = List.of();
                }
            }
        } catch (IOException e) {
            events.end(gateway.broken(OPERATION, e));
        } catch (RuntimeException e) {
            events.end(e);
        }
    }

    /** Brings all services up to date, and returns those that etcd lists. */
    private List<FollowedService> list() {
        List<FollowedService> listed = new ArrayList<>();
        for (int from = 0; from < services.size(); from += Ranges.MAX_QUERIES) {
            List<FollowedService> some = services.subList(from, Math.min(services.size(), from + Ranges.MAX_QUERIES));
            try {
                listTogether(some);
                listed.addAll(some);
            } catch (RegistryException e) {
                if (concernsAll(e) || services.size() == 1) {
                    throw e;
                }
                some.stream().filter(this::isListed).forEach(listed::add);
            }
        }
        if (listed.isEmpty() && !services.isEmpty()) {
            listTogether(services.subList(0, 1)); // Why none is.
        }
        return listed;
    }

    private void listTogether(List<FollowedService> some) {
        List<Ranges.Entries> changes =
                ranges.read(OPERATION, some.stream().map(FollowedService::query).toList());
        for (int i = 0; i < some.size(); i++) {
            FollowedService service = some.get(i);
            Ranges.Entries change = changes.get(i);
            if (!service.isCurrent(change)) {
                boolean isComplete = service.query().after() == 0;
                unpublished.put(
                        service.name(), service.list(isComplete ? change : ranges.of(OPERATION, service.name())));
            }
        }
    }

    /** What cannot be read may only be too long: a single service, or many together. */
    private static boolean concernsAll(RegistryException e) {
        return e.kind().isTransient() && !(e.getCause() instanceof UnreadableException);
    }

    /** One refusal of a transaction does not tell which service it is for. */
    private boolean isListed(FollowedService service) {
        try {
            listTogether(List.of(service));
            return true;
        } catch (RegistryException e) {
            if (concernsAll(e)) {
                throw e;
            }
            events.serviceFailed(service.name(), e);
            return false;
        }
    }

    /** Reads a stream until it times out. Returns false if the services have to be listed again. */
    private boolean follow(List<FollowedService> listed) throws IOException {
        List<WatchedRange> ranges = listed.size() > MOST_RANGES && !isFenced
                ? List.of(new WatchedRange(keys, listed))
                : listed.stream()
                        .map(service -> new WatchedRange(keys, List.of(service)))
                        .toList();
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        for (int i = 0; i < ranges.size(); i++) {
            requests.writeBytes(Json.write(ranges.get(i).request(i + 1)));
        }
        try (Response response = gateway.stream(OPERATION, "watch", requests.toByteArray(), this::opened)) {
            return read(ranges, response.body().source());
        } catch (InterruptedIOException e) {
            return false; // No response: the next list shows whether etcd responds at all.
        }
    }

    private boolean read(List<WatchedRange> ranges, BufferedSource lines) throws IOException {
        try {
            while (!events.isOver()) {
                if (!receive(ranges, Json.envelope(Untrusted.nextLine(lines)))) {
                    return false;
                }
            }
        } catch (InterruptedIOException e) {
            // It has timed out.
        }
        return true;
    }

    private boolean receive(List<WatchedRange> ranges, JsonNode message) {
        if (message.has("error")) {
            throw gateway.refused(OPERATION, GatewayError.of(message.path("error")));
        }
        JsonNode result = message.path("result");
        if (!result.path("header").isObject()) {
            throw gateway.unreadable(OPERATION, "it has no header");
        }
        if (Ranges.number(result, "compact_revision") > 0) {
            return false; // etcd has forgotten the events.
        }
        if (result.path("canceled").booleanValue(false)) {
            if (!isAfterList) {
                return false; // The token may be outdated. Listing the services logs in again.
            }
            // Without a leader, or no longer allowed: a new watch begins with lists.
            String reason = Untrusted.line(result.path("cancel_reason").asString(""));
            RegistryException canceled = gateway.canceled(OPERATION, reason);
            if (canceled.kind().isTransient() || ranges.get(0).services().size() == 1) {
                throw canceled;
            }
            isFenced = true;
            return false;
        }
        events.alive();
        unpublished.values().forEach(events::changed);
        unpublished.clear();
        int watchId = (int) Ranges.number(result, "watch_id");
        return watchId < 1 || watchId > ranges.size() || receive(ranges.get(watchId - 1), result);
    }

    private boolean receive(WatchedRange range, JsonNode result) {
        if (result.path("created").booleanValue(false)) {
            range.services().forEach(service -> events.confirmed(service.name()));
            // An emptied etcd would send nothing until its revision is as high again.
            return Ranges.number(result.path("header"), "revision") >= range.revision();
        }
        range.apply(result.path("events")).forEach(events::changed);
        return true;
    }
}
