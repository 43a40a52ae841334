package io.rollcall.mock.internal.routes;

import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.internal.check.RegistryJson;
import io.rollcall.mock.internal.http.JsonWriter;
import io.rollcall.mock.internal.push.UnsentBytes;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.LeaseInfo;
import io.rollcall.mock.internal.store.Snapshot;
import io.undertow.server.handlers.sse.ServerSentEventConnection;
import io.undertow.server.handlers.sse.ServerSentEventConnection.EventCallback;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;
import org.xnio.XnioIoThread;
import tools.jackson.databind.util.RawValue;

/**
 * Streams the registry's state to one browser tab, once per second and shortly after each change. If the browser stops
 * reading, the feed skips updates and later sends only the latest state. Confined to the connection's I/O thread.
 */
final class PageFeed implements EventCallback {
    /** The number of services per page in the web UI. */
    static final int SERVICES_PER_PAGE = 25;

    private static final long TICK_MILLIS = 200;
    private static final int TICKS_PER_SECOND = 5;
    private static final int MAX_LEASES = 1_000;
    /**
     * The size limit for the instance lists in one event. The first changed list is always sent, even if it exceeds the
     * limit.
     */
    private static final int MAX_EVENT_BYTES = 2 * 1024 * 1024;
    /**
     * The number of copies of each instance list in memory. A list exists as a JSON string, as part of the event
     * string, and as encoded bytes.
     */
    private static final int LIST_COPIES = 3;

    private static final int LEASE_BYTES = 128;

    private final InstanceQueries store;
    private final JsonWriter writer;
    private final Supplier<PageState.Registry> registry;
    private final ServerSentEventConnection connection;
    private final XnioIoThread thread;
    private final UnsentBytes unsentBytes;
    private final ServiceSearch search;
    private final int firstIndex;
    private final Map<String, Long> sentRevisions = new HashMap<>();
    private long revision = -1;
    private int ticks;
    private UnsentBytes.@Nullable Reservation reservation;

    /**
     * Creates a feed.
     *
     * @param registry supplies the state that all browser tabs share
     * @param unsentBytes limits the memory of data that the browser has not read
     * @param query the search string
     * @param pageNumber the zero-based page number
     */
    PageFeed(
            InstanceQueries store,
            JsonWriter writer,
            Supplier<PageState.Registry> registry,
            ServerSentEventConnection connection,
            XnioIoThread thread,
            UnsentBytes unsentBytes,
            String query,
            int pageNumber) {
        this.store = store;
        this.writer = writer;
        this.registry = registry;
        this.connection = connection;
        this.thread = thread;
        this.unsentBytes = unsentBytes;
        this.search = new ServiceSearch(store, query);
        this.firstIndex = pageNumber * SERVICES_PER_PAGE;
    }

    void start() {
        XnioExecutor.Key timer = thread.executeAtInterval(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        connection.addCloseTask(ignored -> {
            timer.remove();
            release();
        });
        tick();
    }

    private void tick() {
        boolean due = ticks++ % TICKS_PER_SECOND == 0;
        long currentRevision = store.revision();
        if (reservation == null && connection.isOpen() && (due || currentRevision != revision)) {
            revision = currentRevision;
            send();
        }
    }

    private void release() {
        if (reservation != null) {
            reservation.release();
            reservation = null;
        }
    }

    @Override
    public void done(ServerSentEventConnection source, String data, String event, String id) {
        release();
    }

    @Override
    public void failed(ServerSentEventConnection source, String data, String event, String id, IOException e) {
        // The connection's close task does the cleanup.
    }

    private void send() {
        List<RegisteredService> services = store.services();
        List<RegisteredService> matches = search.filter(services);
        List<String> names = matches.stream()
                .skip(firstIndex)
                .limit(SERVICES_PER_PAGE)
                .map(RegisteredService::name)
                .toList();
        List<Snapshot> changedSnapshots = unsentSnapshots(names);
        Map<String, List<LeaseInfo>> leases = leases(names);
        long size = LIST_COPIES
                        * changedSnapshots.stream().mapToLong(Snapshot::size).sum()
                + LEASE_BYTES * leases.values().stream().mapToLong(List::size).sum();
        // Reserve at most half of the memory limit. A reservation above the limit would always fail, so a very large
        // state would never be sent.
        reservation = unsentBytes.reserve(this, Math.min(size, unsentBytes.maxBytes() / 2), this::close);
        if (reservation != null) {
            int instances =
                    services.stream().mapToInt(RegisteredService::instances).sum();
            PageState state = new PageState(
                    registry.get(),
                    services.size(),
                    instances,
                    matches.size(),
                    names,
                    serializeLists(changedSnapshots),
                    leases);
            sentRevisions.keySet().retainAll(names);
            connection.send(RegistryJson.MAPPER.writeValueAsString(state), "state", null, this);
        }
    }

    private void close() {
        thread.execute(() -> IoUtils.safeClose(connection));
    }

    /** Returns the snapshots that the browser has not received yet. */
    private List<Snapshot> unsentSnapshots(List<String> names) {
        List<Snapshot> changedSnapshots = new ArrayList<>();
        long bytes = 0;
        for (String name : names) {
            Snapshot snapshot = store.snapshot(name);
            if (!Long.valueOf(snapshot.revision()).equals(sentRevisions.get(name))) {
                bytes += snapshot.size();
                if (bytes > MAX_EVENT_BYTES && !changedSnapshots.isEmpty()) {
                    return changedSnapshots;
                }
                changedSnapshots.add(snapshot);
            }
        }
        return changedSnapshots;
    }

    private List<PageState.InstanceList> serializeLists(List<Snapshot> changedSnapshots) {
        List<PageState.InstanceList> lists = new ArrayList<>();
        for (Snapshot snapshot : changedSnapshots) {
            RawValue json = new RawValue(
                    StandardCharsets.UTF_8.decode(writer.snapshot(snapshot)).toString());
            lists.add(
                    new PageState.InstanceList(json, search.findIds(snapshot), store.heldIds(snapshot.serviceName())));
            sentRevisions.put(snapshot.serviceName(), snapshot.revision());
        }
        return lists;
    }

    private Map<String, List<LeaseInfo>> leases(List<String> names) {
        Map<String, List<LeaseInfo>> leases = new LinkedHashMap<>();
        names.forEach(name ->
                leases.put(name, store.leases(name).stream().limit(MAX_LEASES).toList()));
        return leases;
    }
}
