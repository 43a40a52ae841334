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
 * The file with the services that a relay follows, so that it follows them after a restart, too, before anybody asks;
 * and with the instances of the site that have ended while the registry upstream lists them, so that its stored list
 * does not bring them back. A line has a service's name, or also an instance's id, generation, host and port.
 *
 * <p>Not threadsafe.
 */
final class StoredServices {
    private static final Logger LOG = LoggerFactory.getLogger(StoredServices.class);

    private final @Nullable Path file;
    private boolean failed;

    /** An instance that has ended. Its address has host and port, with a space between them. */
    record Ended(String id, long generation, String address) {}

    /** @param directory null to store nothing */
    StoredServices(@Nullable Path directory) {
        this.file = directory == null ? null : directory.resolve("services");
    }

    /** The ended instances of each followed service. */
    Map<String, Set<Ended>> read() {
        Map<String, Set<Ended>> services = new TreeMap<>();
        try {
            for (String line : file == null ? List.<String>of() : Files.readAllLines(file)) {
                String[] parts = line.split(" ", 4);
                Set<Ended> ended = services.computeIfAbsent(parts[0], name -> new HashSet<>());
                if (parts.length == 4) {
                    ended.add(new Ended(parts[1], Long.parseLong(parts[2]), parts[3]));
                }
            }
        } catch (NoSuchFileException firstStart) {
            return services;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read: services are followed when somebody asks for them", file, e);
        }
        return services;
    }

    void write(Map<String, Set<Ended>> services) {
        if (file == null) {
            return;
        }
        List<String> lines = new ArrayList<>();
        services.forEach((name, ended) -> {
            lines.add(name);
            ended.forEach(one -> lines.add(name + " " + one.id() + " " + one.generation() + " " + one.address()));
        });
        Path written = file.resolveSibling("services.new");
        try {
            Files.write(written, lines);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            if (failed) {
                LOG.info("{} is up to date again.", file);
            }
            failed = false;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn(
                        "{} cannot be written ({}): until it is up to date again, a restart while the line is cut finds no"
                                + " service that is new in the site, and instances that have left it.",
                        file,
                        e.toString());
            }
            failed = true;
        }
    }

    /** Writes what could not be written the last time. */
    void writeIfMissed(Map<String, Set<Ended>> services) {
        if (failed) {
            write(services);
        }
    }
}
