package io.rollcall.relay;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that lists the services that a relay watches, so that the relay can resume watching them after a restart. The
 * file also lists the instances that have left the site but are still listed upstream. The relay's saved snapshot of
 * the upstream registry still contains those instances. Without this file, a restarted relay would list them again.
 *
 * <p>Each line has a service name, optionally followed by an instance's id, generation, host and port. This class is
 * not thread-safe.
 */
final class StoredServices {
    private static final Logger LOG = LoggerFactory.getLogger(StoredServices.class);

    private final @Nullable Path file;
    private Map<String, Set<Departure>> savedServices = Map.of();
    private boolean lastWriteFailed;

    /** An instance that has left the site. The address is the host and port, separated by a space. */
    record Departure(String id, long generation, String address) {}

    /** Creates a store in {@code directory}, or a store that does nothing if the directory is null. */
    StoredServices(@Nullable Path directory) {
        this.file = directory == null ? null : directory.resolve("services");
    }

    /** Reads the watched services and the instances that have left each service. */
    Map<String, Set<Departure>> read() {
        Map<String, Set<Departure>> services = new TreeMap<>();
        try {
            for (String line : file == null ? List.<String>of() : Files.readAllLines(file)) {
                String[] parts = line.split(" ", 4);
                Set<Departure> departures = services.computeIfAbsent(parts[0], name -> new HashSet<>());
                if (parts.length == 4) {
                    departures.add(new Departure(parts[1], Long.parseLong(parts[2]), parts[3]));
                }
            }
        } catch (NoSuchFileException firstStart) {
            return services;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read. Services will be watched when a client first requests them.", file, e);
        }
        savedServices = new TreeMap<>(services);
        return services;
    }

    /** Writes the file, unless it is up to date. */
    void write(Map<String, Set<Departure>> services) {
        if (file == null || services.equals(savedServices)) {
            return;
        }
        List<String> lines = new ArrayList<>();
        services.forEach((name, departures) -> {
            lines.add(name);
            departures.forEach(departure ->
                    lines.add(name + " " + departure.id() + " " + departure.generation() + " " + departure.address()));
        });
        Path tempFile = file.resolveSibling("services.new");
        try {
            Files.write(tempFile, lines);
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            savedServices = new TreeMap<>(services);
            if (lastWriteFailed) {
                LOG.info("{} is up to date again.", file);
            }
            lastWriteFailed = false;
        } catch (IOException e) {
            if (!lastWriteFailed) {
                LOG.warn(
                        "{} cannot be written ({}). If the relay restarts while the site is offline, it may miss new"
                                + " services and list instances that have left.",
                        file,
                        e.toString());
            }
            lastWriteFailed = true;
        }
    }
}
