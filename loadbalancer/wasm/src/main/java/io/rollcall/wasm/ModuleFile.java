package io.rollcall.wasm;

import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.wasm.ModuleName.Source;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Watches a module's file and holds the last valid module. Invalid content is logged once and otherwise ignored.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. Reloads run under this object's lock, and picks read the module
 * without locking. Listeners are held weakly and run on the thread that reloads the file.
 */
final class ModuleFile {
    private static final Logger LOG = System.getLogger(ModuleFile.class.getName());

    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final Source source;
    private final Path path;
    private final Set<ChangeListener> listeners = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile @Nullable StrategyModule module;
    /** The reason why the file's current content was rejected, or null if it was accepted. */
    private volatile @Nullable String rejection;

    private final Executor executor;
    private final AtomicLong readNanos = new AtomicLong();
    private Stamp lastStamp = Stamp.NONE;
    private Stamp loadedStamp = Stamp.NONE;
    private String loggedFailure = "";

    /** Receives a notification when the active module changes. */
    interface ChangeListener {
        void refresh();
    }

    /**
     * Identifies a version of the file. The attributes alone are not sufficient, because a copy can keep the
     * modification time, and Windows has no file key.
     */
    private record Stamp(
            String sha256, long modifiedMillis, @Nullable Object key) {
        static final Stamp NONE = new Stamp("", 0, null);
    }

    /**
     * Loads the module.
     *
     * @param executor runs the periodic reloads that {@link #tick} triggers
     */
    ModuleFile(Source source, Executor executor) {
        this.executor = executor;
        this.source = source;
        this.path = source.file();
        lastStamp = readStamp();
        loadModule();
    }

    /** Returns the last valid module, which may be disabled, or null if no valid module was ever loaded. */
    @Nullable
    StrategyModule module() {
        return module;
    }

    /** Returns why the file's module is not in use, or null if it is in use. */
    @Nullable
    String failure() {
        StrategyModule activeModule = module;
        String moduleFailure = activeModule == null ? null : activeModule.failure();
        if (moduleFailure != null) {
            return "is disabled: " + moduleFailure + "; least-request picks instead";
        }
        String reason = rejection;
        String substitute = activeModule == null ? "least-request" : "the previous module";
        return reason == null ? null : "is refused: " + reason + "; " + substitute + " picks instead";
    }

    /** Registers {@code listener} for changes, and notifies it once immediately. */
    void addListener(ChangeListener listener) {
        synchronized (listeners) {
            listeners.add(listener);
        }
        listener.refresh();
    }

    /** Checks the file in the background, at most once per second. */
    void tick(long nowNanos) {
        long lastReadNanos = readNanos.get();
        if (Math.abs(nowNanos - lastReadNanos) >= INTERVAL_NANOS && readNanos.compareAndSet(lastReadNanos, nowNanos)) {
            executor.execute(() -> Tasks.runSafely(this::reloadIfChanged, this::logReloadError));
        }
    }

    private void logReloadError(Throwable error) {
        LOG.log(Level.WARNING, "Failed to reload strategy wasm:" + path + ".", error);
    }

    /**
     * Reloads the file if it has changed. The reload waits until two consecutive checks find the same content and
     * modification time, so that a half-written file is not loaded.
     */
    synchronized void reloadIfChanged() {
        Stamp stamp = readStamp();
        boolean isStable = stamp.equals(lastStamp);
        lastStamp = stamp;
        if (isStable && !stamp.equals(loadedStamp)) {
            loadModule();
        }
        logFailure();
    }

    private void loadModule() {
        loadedStamp = lastStamp;
        try {
            byte[] content = readVerifiedContent();
            module = Uninterrupted.run(() -> source.interpreted()
                    ? StrategyModule.loadInterpreted(content)
                    : StrategyModule.loadCompiled(content));
            rejection = null;
            copyListeners().forEach(ChangeListener::refresh);
        } catch (ModuleException e) {
            rejection = e.getMessage();
        }
        logFailure();
    }

    private List<ChangeListener> copyListeners() {
        synchronized (listeners) {
            return List.copyOf(listeners);
        }
    }

    private Stamp readStamp() {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            return new Stamp(
                    sha256(readContent(path)), attributes.lastModifiedTime().toMillis(), attributes.fileKey());
        } catch (IOException | ModuleException e) {
            return Stamp.NONE;
        }
    }

    /** Reads {@code file}, but stops one byte after the size limit. */
    static byte[] readContent(Path file) throws IOException, ModuleException {
        if (!Files.isRegularFile(file)) {
            throw new ModuleException("file: " + file + " is not there (expected: a WebAssembly module)");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(StrategyModule.MAX_BYTES + 1);
        }
    }

    private byte[] readVerifiedContent() throws ModuleException {
        try {
            byte[] content = readContent(path);
            String pinnedHash = source.sha256();
            String actualHash = sha256(content);
            if (pinnedHash != null && !pinnedHash.equals(actualHash)) {
                throw new ModuleException(
                        "sha256: " + actualHash + " (expected: " + pinnedHash + ", which the strategy pins)");
            }
            return content;
        } catch (IOException e) {
            throw new ModuleException("file: " + e + " (expected: readable)");
        }
    }

    /** Returns the SHA-256 hash in the hexadecimal format of {@code sha256sum}. */
    private static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every JDK supports SHA-256.
        }
    }

    /** Logs each failure once. A failure during a pick is logged at the next check of the file. */
    private void logFailure() {
        String failure = failure();
        if (failure != null && !failure.equals(loggedFailure)) {
            LOG.log(Level.WARNING, "Strategy wasm:" + path + " " + failure + ".");
            copyListeners().forEach(ChangeListener::refresh); // Make the pickers stop using a disabled module's filter.
        } else if (failure == null && !loggedFailure.isEmpty()) {
            LOG.log(Level.INFO, "Strategy wasm:" + path + " picks again.");
        }
        loggedFailure = failure == null ? "" : failure;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
