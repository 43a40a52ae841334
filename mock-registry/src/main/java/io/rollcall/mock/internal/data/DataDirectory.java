package io.rollcall.mock.internal.data;

import io.rollcall.mock.internal.check.RegistryJson;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;

/**
 * Persists all registrations in one file. The file is replaced atomically, so a crash never leaves it half written.
 * Thread-safe: one lock guards reading and saving.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = System.getLogger(DataDirectory.class.getName());

    private final Path file;
    private final FileChannel lock;
    private Object savedState = "nothing";
    private boolean lastSaveFailed;

    private DataDirectory(Path file, FileChannel lock) {
        this.file = file;
        this.lock = lock;
    }

    /**
     * Opens a data directory, creating it if necessary.
     *
     * @throws IllegalArgumentException if the directory is not writable or another registry is using it
     */
    public static DataDirectory open(Path directory) {
        try {
            Files.createDirectories(directory);
            FileChannel lock =
                    FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (!tryLock(lock)) {
                lock.close();
                throw new IllegalArgumentException("data directory: another registry uses " + directory
                        + " (expected: one registry for each directory)");
            }
            return new DataDirectory(directory.resolve("registrations.json"), lock);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "data directory: " + directory + " (expected: a directory that can be written; " + e + ")", e);
        }
    }

    /**
     * Tries to lock the file. A crash leaves no stale lock, because the operating system releases the lock when the
     * process exits.
     */
    private static boolean tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /**
     * Reads the saved registrations. Returns empty data if the file is missing or corrupt. A corrupt file is renamed.
     */
    public synchronized RegistryData read() {
        try {
            if (!Files.exists(file)) {
                return RegistryData.of(List.of());
            }
            if (Files.isDirectory(file)) {
                return recoverFromDamage("it is a folder");
            }
            RegistryData data = RegistryJson.MAPPER.readValue(Files.readAllBytes(file), RegistryData.class);
            return data == null ? recoverFromDamage("it is null") : data;
        } catch (JacksonException e) {
            return recoverFromDamage(e.getOriginalMessage());
        } catch (IOException e) {
            throw new UncheckedIOException("data directory: " + file + " cannot be read", e);
        }
    }

    private RegistryData recoverFromDamage(String reason) {
        Path renamedFile = renameDamagedFile();
        LOG.log(
                Level.WARNING,
                "{0} is damaged and was not read ({1}). The file was renamed to {2}. The registry starts empty, and"
                        + " running instances will register again.",
                file,
                reason,
                renamedFile.getFileName());
        return RegistryData.of(List.of());
    }

    private Path renameDamagedFile() {
        try {
            long modifiedMillis = Files.getLastModifiedTime(file).toMillis();
            return Files.move(file, file.resolveSibling("registrations.damaged-" + modifiedMillis + ".json"));
        } catch (IOException e) {
            throw new UncheckedIOException("data directory: " + file + " is damaged, and cannot be renamed", e);
        }
    }

    /**
     * Saves the registrations if they have changed. If saving fails, this method logs a warning and keeps the previous
     * file.
     *
     * @param state a value that changes whenever the registrations change
     */
    public synchronized void save(Object state, Supplier<RegistryData> registrations) {
        if (state.equals(savedState)) {
            return;
        }
        try {
            write(registrations.get());
            savedState = state;
            if (lastSaveFailed) {
                LOG.log(Level.INFO, "{0} is up to date again.", file);
            }
            lastSaveFailed = false;
        } catch (IOException e) {
            if (!lastSaveFailed) {
                LOG.log(
                        Level.WARNING,
                        "{0} cannot be written ({1}). Until saving succeeds, a restart will lose recent registrations.",
                        file,
                        e);
            }
            lastSaveFailed = true;
        }
    }

    private void write(RegistryData registrations) throws IOException {
        Path tempFile = file.resolveSibling("registrations.json.next");
        createPrivateFile(tempFile);
        // Write with a stream instead of a FileChannel. This thread may be interrupted during shutdown, and an
        // interrupt would close a FileChannel.
        try (FileOutputStream out = new FileOutputStream(tempFile.toFile())) {
            out.write(RegistryJson.MAPPER.writeValueAsBytes(registrations));
            // Flush the content to disk before renaming the file. If the machine crashed without this flush, the
            // renamed file could be incomplete.
            out.getFD().sync();
        }
        Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Creates a file that only its owner can read, because metadata can contain passwords. */
    private static void createPrivateFile(Path path) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            if (Files.isRegularFile(path)) {
                Files.delete(path); // An interrupted save has left this file, possibly with other permissions.
            }
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
    }

    /** Releases the lock, so that another registry can use the directory. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException("data directory: " + file.getParent() + " cannot be released", e);
        }
    }
}
