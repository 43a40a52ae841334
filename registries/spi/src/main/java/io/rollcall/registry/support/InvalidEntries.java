package io.rollcall.registry.support;

import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.Untrusted;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops invalid entries from the instance lists and service lists that a registry returns. The number of dropped
 * entries is reported for each response. Each kind of error is logged only once, so a permanently invalid entry does
 * not flood the log. This class is thread-safe.
 *
 * @since 0.1
 */
public final class InvalidEntries {
    private static final Logger LOG = LoggerFactory.getLogger(InvalidEntries.class);
    private static final int MAX_LOGGED_KINDS = 32;
    /** The maximum number of invalid entries recorded per list. A response can contain millions of invalid entries. */
    private static final int MAX_LISTED_ENTRIES = 32;

    private final String endpoint;
    private final ObjIntConsumer<String> reporter;
    private final Set<String> loggedKinds = ConcurrentHashMap.newKeySet();

    /**
     * Creates a filter for one endpoint.
     *
     * @param endpoint the endpoint name, used in log messages
     * @param reporter the callback for each list that has invalid entries. The callback receives the service name and
     *     the number of dropped entries. The service name is empty for the list of services. See
     *     {@link io.rollcall.registry.BackendContext#onInvalidEntries()}
     */
    public InvalidEntries(String endpoint, ObjIntConsumer<String> reporter) {
        this.endpoint = endpoint;
        this.reporter = reporter;
    }

    /**
     * The result of parsing a list.
     *
     * @param valid the valid entries, in their original order
     * @param invalid the first 32 invalid entries
     * @since 0.1
     */
    public record Entries<T>(List<T> valid, List<InvalidEntry> invalid) {}

    /**
     * Parses the entries of {@code service}. An invalid entry does not affect the other entries.
     *
     * @param parser the parser, which throws {@link IllegalArgumentException} for an invalid entry. The exception
     *     message must start with the name of the invalid field, and may end with advice
     * @param id a function that returns the registry's id for an entry, or an empty string
     */
    public <E, T> Entries<T> read(
            String service,
            Iterable<E> entries,
            Function<? super E, ? extends T> parser,
            Function<? super E, String> id) {
        List<T> validEntries = new ArrayList<>();
        List<InvalidEntry> invalidEntries = new ArrayList<>();
        int droppedCount = 0;
        for (E entry : entries) {
            try {
                validEntries.add(parser.apply(entry));
            } catch (RuntimeException e) {
                String reason = Untrusted.line(
                        e instanceof IllegalArgumentException
                                ? String.valueOf(e.getMessage())
                                : "entry: cannot be read: " + e);
                logOnce(service, reason, e);
                if (droppedCount++ < MAX_LISTED_ENTRIES) {
                    invalidEntries.add(new InvalidEntry(Untrusted.line(id.apply(entry)), reason));
                }
            }
        }
        if (droppedCount > 0) {
            reporter.accept(service, droppedCount);
        }
        return new Entries<>(validEntries, invalidEntries);
    }

    /** Parses a list like {@link #read}, and returns only the valid entries. */
    public <E, T> List<T> readValid(String service, Iterable<E> entries, Function<? super E, ? extends T> parser) {
        return this.<E, T>read(service, entries, parser, entry -> "").valid();
    }

    /** Returns the valid service names, sorted and without duplicates. */
    public List<String> readServiceNames(Iterable<String> names) {
        List<String> validNames = readValid("", names, name -> {
            ServiceInstance.named(name);
            return name;
        });
        return validNames.stream().sorted().distinct().toList();
    }

    private void logOnce(String service, String reason, RuntimeException error) {
        String kind = reason.split("[.: ]", 2)[0];
        if (loggedKinds.size() < MAX_LOGGED_KINDS && loggedKinds.add(kind)) {
            LOG.warn(
                    "{}: an entry of {} was dropped: {}. Further errors of this kind are not logged.{}",
                    endpoint,
                    service.isEmpty() ? "the list of services" : service,
                    reason,
                    reason.contains("Next: ") ? "" : " Next: correct the entry in the registry.",
                    error instanceof IllegalArgumentException ? null : error);
        }
    }
}
