package io.rollcall.internal.discovery.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.StoredView;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotDirectoryTest {
    private static final String REGISTRY = "http://one:8848";

    @TempDir
    Path parent;

    private final VirtualScheduler time = new VirtualScheduler();

    private SnapshotDirectory directory(String... registry) {
        return new SnapshotDirectory(
                parent.resolve("snapshots"), List.of(registry), Duration.ofHours(24), time, view -> view);
    }

    private Path file() {
        return parent.resolve("snapshots").resolve("rollcall-users.json");
    }

    private static ServiceView view(int instances) {
        return view("users", instances);
    }

    private static ServiceView view(String service, int instances) {
        List<ServiceInstance> entries = IntStream.range(0, instances)
                .mapToObj(i -> ServiceInstance.named(service)
                        .id("u-" + i)
                        .host("10.0.0.1")
                        .port(1 + i)
                        .build())
                .toList();
        return ServiceView.builder(service)
                .incarnation("incarnation-1")
                .revision(instances)
                .instances(entries)
                .validator("etag")
                .build();
    }

    @Test
    void readsWrittenViewWithoutValidator() {
        directory(REGISTRY).write(view(3));
        time.advance(Duration.ofMinutes(5));

        StoredView storedView = directory(REGISTRY).read("users").orElseThrow();

        assertThat(storedView.view())
                .isEqualTo(view(3).toBuilder().validator(null).build());
        assertThat(storedView.age()).isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void skipsOneWriteIfNoThreadIsAvailable() {
        AtomicBoolean lacksThreads = new AtomicBoolean(true);
        SnapshotFile file = new SnapshotFile(directory(REGISTRY), "users", time, time, task -> {
            if (lacksThreads.getAndSet(false)) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            task.run();
        });

        file.save(view(1));
        file.save(view(2));

        assertThat(directory(REGISTRY).read("users"))
                .hasValueSatisfying(
                        storedView -> assertThat(storedView.view().instances()).hasSize(2));
    }

    /** Windows does not allow a colon in file names. */
    @Test
    void fileNamesContainNoColon() throws IOException {
        String service = "providers:com.example.Api:1.0.0:";
        directory(REGISTRY).write(view(service, 1));

        assertThat(directory(REGISTRY).read(service)).isPresent();
        try (Stream<Path> files = Files.walk(parent)) {
            assertThat(files.map(file -> file.getFileName().toString())).noneMatch(name -> name.contains(":"));
        }
    }

    @Test
    void treatsRegistriesWithSharedEndpointAsSame() {
        directory(REGISTRY, "http://two:8848").write(view(1));

        assertThat(directory("http://two:8848", "http://three:8848").read("users"))
                .isPresent();
        assertThat(directory("http://three:8848").read("users")).isEmpty();
        assertThat(directory(REGISTRY).read("others")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "{}",
                "{\"format\":2,\"service\":\"orders\"}",
                "{\"format\":2,\"service\":\"users\",\"registry\":\"http://one:8848\"}",
                "{\"format\":2,\"service\":\"users\",\"registry\":[\"http://one:8848\"],\"writtenAt\":0}"
            })
    void unusableFilesAreIgnored(String content) throws IOException {
        directory(REGISTRY).write(view(1));
        writeWithChecksum(content);

        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void readsOnlyCurrentFormat(int format) throws IOException {
        directory(REGISTRY).write(view(1));
        writeWithChecksum(readBody().replace("\"format\":2", "\"format\":" + format));

        assertThat(directory(REGISTRY).read("users").isPresent()).isEqualTo(format == 2);
    }

    private String readBody() throws IOException {
        return Files.readAllLines(file()).get(1);
    }

    private void writeWithChecksum(String body) throws IOException {
        CRC32 crc = new CRC32();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        Files.writeString(file(), "{\"crc32\":\"%08x\"}".formatted(crc.getValue()) + "\n" + body);
    }

    @Test
    void rejectsEveryTruncationAndEveryFlippedBit() throws IOException {
        SnapshotFormat format = new SnapshotFormat(List.of(REGISTRY), Duration.ofHours(24));
        directory(REGISTRY).write(view(1));
        byte[] content = Files.readAllBytes(file());
        List<byte[]> damagedFiles = new ArrayList<>();
        for (int index = 0; index < content.length; index++) {
            damagedFiles.add(Arrays.copyOf(content, index));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damagedFile = content.clone();
                damagedFile[index] ^= (byte) (1 << bit);
                damagedFiles.add(damagedFile);
            }
        }

        for (byte[] damagedFile : damagedFiles) {
            assertThatThrownBy(() -> format.read("users", damagedFile, time.currentTimeMillis()))
                    .isInstanceOf(UnreadableException.class);
        }
    }

    @Test
    void rejectsFileWithoutHeader() throws IOException {
        directory(REGISTRY).write(view(1));
        byte[] content = readBody().getBytes(StandardCharsets.UTF_8);
        SnapshotFormat format = new SnapshotFormat(List.of(REGISTRY), Duration.ofHours(24));

        assertThatThrownBy(() -> format.read("users", content, time.currentTimeMillis()))
                .isInstanceOf(UnreadableException.class)
                .hasMessageContaining("has another format");
    }

    @Test
    void ignoresCorruptedFile() throws IOException {
        directory(REGISTRY).write(view(2));
        Files.writeString(file(), Files.readString(file()).replace("\"port\":2", "\"port\":3"));

        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"evil/@host", "10.0.0.1 ", "10.0.0.1\\u0000"})
    void ignoresFileWithInvalidInstance(String host) throws IOException {
        directory(REGISTRY).write(view(2));
        writeWithChecksum(readBody().replace("10.0.0.1", host));

        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @Test
    void filesBeyondTheSizeLimitAreIgnored() throws IOException {
        directory(REGISTRY).write(view(1));
        writeWithChecksum(readBody() + " ".repeat(16 << 20));

        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @Test
    void acceptsFileFromNearFutureAndIgnoresFileFromFarFuture() {
        directory(REGISTRY).write(view(1));
        time.stepWallClock(Duration.ofHours(-2));
        assertThat(directory(REGISTRY).read("users")).map(StoredView::age).contains(Duration.ZERO);

        time.stepWallClock(Duration.ofHours(-23));
        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @Test
    void makesFileReadableOnlyByOwner() throws IOException {
        Assumptions.assumeTrue(
                FileSystems.getDefault().supportedFileAttributeViews().contains("posix"));
        directory(REGISTRY).write(view(1));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file().getParent())))
                .isEqualTo("rwx------");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Creating a symbolic link needs a privilege.")
    void linksAreNotFollowed() throws IOException {
        directory(REGISTRY).write(view(1));
        Path linkTarget = Files.move(file(), parent.resolve("elsewhere"));
        Files.createSymbolicLink(file(), linkTarget);

        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @Test
    void toleratesDirectoryThatCannotBeCreated() throws IOException {
        Files.writeString(parent.resolve("snapshots"), "a file where the directory should be");

        assertThat(directory(REGISTRY).write(view(1))).isFalse();
        assertThat(directory(REGISTRY).read("users")).isEmpty();
    }

    @Test
    void removesOldLeftoversOfKilledProcess() throws IOException {
        Path snapshots = Files.createDirectory(parent.resolve("snapshots"));
        Path oldFile = Files.writeString(snapshots.resolve(".rollcall-1.tmp"), "");
        Path recentFile = Files.writeString(snapshots.resolve(".rollcall-2.tmp"), "");
        Files.setLastModifiedTime(oldFile, FileTime.fromMillis(time.currentTimeMillis() - 3_700_000));
        Files.setLastModifiedTime(recentFile, FileTime.fromMillis(time.currentTimeMillis() - 60_000));

        directory(REGISTRY).write(view(1));

        assertThat(oldFile).doesNotExist();
        assertThat(recentFile).exists();
    }

    @Test
    void concurrentWritersLeaveACompleteFileAtAnyTime() throws Exception {
        directory(REGISTRY).write(view(1));
        ExecutorService writers = Executors.newFixedThreadPool(4);
        List<Future<?>> writes = IntStream.range(0, 4)
                .<Future<?>>mapToObj(writer -> writers.submit(() -> {
                    SnapshotDirectory writerDirectory = directory(REGISTRY);
                    IntStream.range(0, 50).forEach(i -> writerDirectory.write(view(1 + writer * 100 + i)));
                }))
                .toList();

        while (writes.stream().anyMatch(task -> !task.isDone())) {
            assertThat(directory(REGISTRY).read("users"))
                    .get()
                    .satisfies(storedView -> assertThat(storedView.view().instances())
                            .hasSize((int) storedView.view().revision()));
        }

        for (Future<?> task : writes) {
            task.get();
        }
        writers.shutdown();
        assertThat(parent.resolve("snapshots")).isDirectoryNotContaining("glob:**.tmp");
    }
}
