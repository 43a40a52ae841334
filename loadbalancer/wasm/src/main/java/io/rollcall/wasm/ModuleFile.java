package io.rollcall.wasm;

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
    private final Set<ChangeListener> followers = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile @Nullable StrategyModule module;
    /** The reason why the file's current content was rejected, or null if it was accepted. */
    private volatile @Nullable String rejection;

    private final Executor background;
    private final AtomicLong readNanos = new AtomicLong();
    private Stamp seen = Stamp.NONE;
    private Stamp settled = Stamp.NONE;
    private String logged = "";

    /** Receives a notification when the active module changes. */
    interface ChangeListener {
        void refresh();
    }

    /** The file attributes that are used to detect a change. */
    private record Stamp(long size, long modified, @Nullable Object key) {
        static final Stamp NONE = new Stamp(-1, 0, null);
    }

    /**
     * Loads the module.
     *
     * @param background runs the periodic reloads that {@link #tick} triggers
     */
    ModuleFile(Source source, Executor background) {
        this.background = background;
        this.source = source;
        this.path = source.file();
        seen = stamp();
        load();
    }

    /** Returns the last valid module, which may be disabled, or null if no valid module was ever loaded. */
    @Nullable
    StrategyModule module() {
        return module;
    }

    /** Returns why the file's module is not in use, or null if it is in use. */
    @Nullable
    String failure() {
        StrategyModule now = module;
        String aside = now == null ? null : now.failure();
        if (aside != null) {
            return "is disabled: " + aside + "; least-request picks instead";
        }
        String reason = rejection;
        String substitute = now == null ? "least-request" : "the previous module";
        return reason == null ? null : "is refused: " + reason + "; " + substitute + " picks instead";
    }

    /** Registers {@code follower} for changes, and notifies it once immediately. */
    void follow(ChangeListener follower) {
        synchronized (followers) {
            followers.add(follower);
        }
        follower.refresh();
    }

    /** Checks the file in the background, at most once per second. */
    void tick(long nowNanos) {
        long last = readNanos.get();
        if (Math.abs(nowNanos - last) >= INTERVAL_NANOS && readNanos.compareAndSet(last, nowNanos)) {
            background.execute(this::read);
        }
    }

    /**
     * Reloads the file if it has changed. The reload waits until two consecutive checks find the same size and
     * modification time, so that a half-written file is not loaded.
     */
    synchronized void read() {
        Stamp now = stamp();
        boolean rests = now.equals(seen);
        seen = now;
        if (rests && !now.equals(settled)) {
            load();
        }
        report();
    }

    private void load() {
        settled = seen;
        try {
            byte[] content = content();
            module = Uninterrupted.run(() -> source.interpreted()
                    ? StrategyModule.loadInterpreted(content)
                    : StrategyModule.loadCompiled(content));
            rejection = null;
            followers().forEach(ChangeListener::refresh);
        } catch (ModuleException e) {
            rejection = e.getMessage();
        }
        report();
    }

    private List<ChangeListener> followers() {
        synchronized (followers) {
            return List.copyOf(followers);
        }
    }

    private Stamp stamp() {
        try {
            BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
            return new Stamp(now.size(), now.lastModifiedTime().toMillis(), now.fileKey());
        } catch (IOException e) {
            return Stamp.NONE;
        }
    }

    /** Reads {@code file}, but stops one byte after the size limit. */
    static byte[] content(Path file) throws IOException, ModuleException {
        if (!Files.isRegularFile(file)) {
            throw new ModuleException("file: " + file + " is not there (expected: a WebAssembly module)");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(StrategyModule.MAX_BYTES + 1);
        }
    }

    private byte[] content() throws ModuleException {
        try {
            byte[] content = content(path);
            String pinned = source.sha256();
            String found = sha256(content);
            if (pinned != null && !pinned.equals(found)) {
                throw new ModuleException("sha256: " + found + " (expected: " + pinned + ", which the strategy pins)");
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
    private void report() {
        String now = failure();
        if (now != null && !now.equals(logged)) {
            LOG.log(Level.WARNING, "Strategy wasm:" + path + " " + now + ".");
            followers().forEach(ChangeListener::refresh); // Make the pickers stop using a disabled module's filter.
        } else if (now == null && !logged.isEmpty()) {
            LOG.log(Level.INFO, "Strategy wasm:" + path + " picks again.");
        }
        logged = now == null ? "" : now;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
