package io.rollcall.internal.registry.list;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.internal.json.Yaml;
import io.rollcall.registry.support.InvalidEntries;
import io.rollcall.time.TimeSource;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Reads a service list from a YAML or JSON file. The path is resolved again for every read, because Kubernetes updates
 * a ConfigMap by swapping symlinks. New content is used only after it has been stable for 500 ms, to avoid half-written
 * files. If the file becomes unreadable, the previous list stays in use.
 *
 * <p><b>Concurrency.</b> This class is thread-safe, and reads the file under its monitor.
 */
final class ServicesFile implements Supplier<ServiceList> {
    private static final Logger LOG = LoggerFactory.getLogger(ServicesFile.class);
    private static final int MAX_BYTES = 8 << 20;
    private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(500);
    /** Each service polls separately. They share one read of a file whose size and modification time are unchanged. */
    private static final Duration MIN_READ_INTERVAL = Duration.ofMillis(900);

    private static final byte[] UNREADABLE = {0};

    private final Path file;
    private final InvalidEntries invalidEntries;
    private final TimeSource time;

    @GuardedBy("this")
    private ServiceList list = ServiceList.EMPTY;

    @GuardedBy("this")
    private byte[] lastContent = UNREADABLE;

    @GuardedBy("this")
    private long lastChangeNanos;

    @GuardedBy("this")
    private byte[] parsedContent = UNREADABLE;

    @GuardedBy("this")
    private long lastReadNanos;

    @GuardedBy("this")
    private List<Long> lastAttributes = List.of();

    private ServicesFile(Path file, BackendContext context) {
        this.file = file;
        this.invalidEntries = new InvalidEntries(file.toString(), context.onInvalidEntries());
        this.time = context.clock();
    }

    /**
     * Creates a reader for a URL such as {@code file:/etc/services.yaml}. Relative paths start at the working
     * directory.
     */
    static ServicesFile of(URI url, BackendContext context) {
        String path = url.getPath() == null ? url.getSchemeSpecificPart() : url.getPath();
        if (path.isBlank() || url.getRawAuthority() != null) {
            throw new IllegalArgumentException("registry: \"" + url
                    + "\" (expected: a file with services, as in file:/etc/rollcall/services.yaml)");
        }
        // Unlike Path.of, File accepts the path /C:/services.yaml that a file URL has on Windows.
        return new ServicesFile(new File(path).toPath(), context);
    }

    @Override
    public synchronized ServiceList get() {
        List<Long> attributes =
                List.of(file.toFile().lastModified(), file.toFile().length());
        boolean looksUnchanged =
                list.revision() > 0 && attributes.equals(lastAttributes) && Arrays.equals(lastContent, parsedContent);
        if (!looksUnchanged || time.nanoTime() - lastReadNanos >= MIN_READ_INTERVAL.toNanos()) {
            lastAttributes = attributes;
            lastReadNanos = time.nanoTime();
            reload();
        }
        return list;
    }

    @GuardedBy("this")
    private void reload() {
        byte[] content = UNREADABLE;
        IOException failure = null;
        try {
            content = readContent();
        } catch (IOException e) {
            failure = e;
        }
        if (!Arrays.equals(content, lastContent)) {
            lastContent = content;
            lastChangeNanos = time.nanoTime();
        }
        boolean hasList = list.revision() > 0;
        if (hasList
                && (Arrays.equals(content, parsedContent)
                        || time.nanoTime() - lastChangeNanos < DEBOUNCE_DELAY.toNanos())) {
            return;
        }
        parsedContent = lastContent;
        try {
            list = list.parseNextVersion(parseServices(content, failure), invalidEntries);
        } catch (IOException e) {
            String problem = file + " cannot be read as services: " + Untrusted.line(String.valueOf(e.getMessage()));
            if (!hasList) {
                throw new RegistryException(
                        RegistryException.Kind.UNAVAILABLE,
                        problem + ". Next: correct the file. Rollcall reloads it automatically.",
                        e);
            }
            LOG.warn(
                    "{}. The previous services stay in use. Next: correct the file. Rollcall reloads it automatically.",
                    problem);
        }
    }

    private byte[] readContent() throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new UnreadableException(
                    Files.notExists(file) ? "it does not exist" : "it is not an accessible regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Untrusted.bytes(in, MAX_BYTES);
        }
    }

    private JsonNode parseServices(byte[] content, @Nullable IOException failure) throws IOException {
        if (failure != null) {
            throw failure;
        }
        JsonNode document = parseDocument(content);
        if (!document.path("services").isObject()) {
            throw new UnreadableException("it lacks the key services, which lists the instances of each service");
        }
        return document;
    }

    private JsonNode parseDocument(byte[] content) throws UnreadableException {
        try {
            return file.toString().endsWith(".json") ? Json.object(content) : Yaml.read(content, false);
        } catch (NoClassDefFoundError e) {
            throw new UnreadableException("YAML needs org.snakeyaml:snakeyaml-engine on the class path, which"
                    + " rollcall-rules and the Spring starter include. A .json file needs no extra library");
        }
    }
}
