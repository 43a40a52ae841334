package io.rollcall.internal.discovery.disk;

import io.rollcall.registry.ServiceView;
import io.rollcall.registry.StoredView;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory that holds one snapshot file per service. Each file is written under a temporary name, synced to disk and
 * then renamed atomically, so readers never see a partial file. On file systems with permissions, only the owner can
 * read the files.
 *
 * <p>Reading and writing never throw. Unreadable files are logged and ignored. This class logs one message when writes
 * start to fail, and another message when they succeed again.
 *
 * <p>A file can look up to an hour older than its data. On Windows, a file cannot be replaced while another process
 * reads it, so the write is repeated after the next fetch.
 *
 * <p><em>Concurrency:</em> this class is thread-safe, and several processes can share the directory.
 */
public final class SnapshotDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final int MAX_BYTES = 16 << 20;
    private static final String TEMPORARY_PREFIX = ".rollcall-";
    private static final Duration MIN_ORPHAN_AGE = Duration.ofHours(1);

    private final Path directory;
    private final SnapshotFormat format;
    private final TimeSource time;
    private final UnaryOperator<ServiceView> restriction;
    private volatile boolean orphansRemoved;
    /** The services whose latest state could not be written. */
    private final Set<String> unwrittenServices = ConcurrentHashMap.newKeySet();

    /**
     * Creates a store for the snapshots of one registry. The directory does not need to exist.
     *
     * @param endpoints the endpoints of the registry, without credentials
     * @param maxAge the age above which files are ignored
     * @param restriction filters each view that is read, because the allowed networks or secure services may have
     *     changed since it was written
     */
    public SnapshotDirectory(
            Path directory,
            List<String> endpoints,
            Duration maxAge,
            TimeSource time,
            UnaryOperator<ServiceView> restriction) {
        this.directory = directory;
        this.format = new SnapshotFormat(List.copyOf(endpoints), maxAge);
        this.time = time;
        this.restriction = restriction;
    }

    /** Returns how often the file of an unchanged service is rewritten, so that the file does not expire. */
    Duration rewriteInterval() {
        return format.maxAge().dividedBy(24);
    }

    /** Returns the stored view of {@code service}, or empty if there is no usable file. */
    public Optional<StoredView> read(String service) {
        Path file = fileFor(service);
        try {
            byte[] content = readContent(file);
            StoredView storedView = format.read(service, content, time.currentTimeMillis());
            return Optional.of(new StoredView(restriction.apply(storedView.view()), storedView.age()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (UnreadableException e) {
            LOG.warn("The snapshot {} is ignored: {}", file, e.getMessage());
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("The snapshot {} cannot be read.", file, e);
            return Optional.empty();
        }
    }

    private static byte[] readContent(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new UnreadableException("it is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Untrusted.bytes(in, MAX_BYTES);
        }
    }

    /**
     * Writes {@code view}, or deletes the file if the view has no instances. Returns false if writing or deleting
     * fails.
     */
    boolean write(ServiceView view) {
        Path file = fileFor(view.service());
        try {
            if (view.instances().isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                prepareDirectory();
                writeAtomically(file, format.createBody(view, time.currentTimeMillis()));
            }
            if (unwrittenServices.remove(view.service()) && unwrittenServices.isEmpty()) {
                LOG.info("The snapshots in {} are up to date again.", directory);
            }
            return true;
        } catch (IOException e) {
            if (unwrittenServices.add(view.service()) && unwrittenServices.size() == 1) {
                LOG.warn(
                        "Snapshots cannot be written to {} ({}). A restart during a registry outage may find"
                                + " outdated snapshots or none.",
                        directory,
                        e.toString());
            }
            return false;
        }
    }

    private void writeAtomically(Path file, byte[] body) throws IOException {
        byte[] header = SnapshotFormat.createHeader(body);
        int length = header.length + body.length;
        if (length > MAX_BYTES) {
            throw new IOException("The snapshot has " + length + " bytes (expected: at most " + MAX_BYTES + ")");
        }
        Path tempFile = Files.createTempFile(directory, TEMPORARY_PREFIX, ".tmp");
        try {
            try (FileChannel channel = FileChannel.open(tempFile, StandardOpenOption.WRITE)) {
                ByteBuffer[] buffers = {ByteBuffer.wrap(header), ByteBuffer.wrap(body)};
                while (channel.position() < length) {
                    channel.write(buffers);
                }
                channel.force(true);
            }
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(tempFile);
        }
    }

    private void prepareDirectory() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, ownerOnlyPermissions());
        }
        if (!orphansRemoved) {
            orphansRemoved = true;
            removeOrphans();
        }
    }

    private static FileAttribute<?>[] ownerOnlyPermissions() {
        boolean posix = FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
        return posix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                }
                : new FileAttribute<?>[0];
    }

    /** Removes temporary files of processes that were killed while writing. */
    private void removeOrphans() throws IOException {
        long cutoffMillis = time.currentTimeMillis() - MIN_ORPHAN_AGE.toMillis();
        try (DirectoryStream<Path> orphans = Files.newDirectoryStream(directory, TEMPORARY_PREFIX + "*.tmp")) {
            for (Path file : orphans) {
                if (Files.getLastModifiedTime(file).toMillis() < cutoffMillis) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /**
     * Returns the file of {@code service}. Colons are escaped because Windows forbids them in file names. The
     * {@code rollcall-} prefix prevents names that Windows reserves, such as {@code con} or {@code nul}.
     */
    private Path fileFor(String service) {
        return directory.resolve("rollcall-" + service.replace(":", "%3A") + ".json");
    }
}
