package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Drives random registrations, changes, expiries and restarts, and compares the web UI with a model of what happened.
 * {@code -Drollcall.fuzz.seed} selects another run.
 */
class PageEventsBrowserTest extends AbstractPageTest {
    private static final long SEED = Long.getLong("rollcall.fuzz.seed", 1);
    private static final int ROUNDS = 30;
    private static final int STEPS_PER_ROUND = 8;
    private static final int ROUNDS_PER_RESTART = 4;
    private static final int TTL_SECONDS = 30;
    /** The page would merge the lines of more instances. */
    private static final int IDS_PER_SERVICE = 3;

    /** Its card comes first. */
    private static final String CONFIGURED_SERVICE = "configured";

    private static final List<String> SERVICES = List.of("orders", "users");

    private final Random random = new Random(SEED);
    private final VirtualClock clock = VirtualClock.create();
    private final Map<Key, Entry> entries = new TreeMap<>(Comparator.comparing(Key::toString));
    private final Set<Key> drainedKeys = new HashSet<>();
    private final List<String> expectedLines = new ArrayList<>();

    private record Key(String service, String id) {
        @Override
        public String toString() {
            return service + ": " + id;
        }
    }

    private static final class Entry {
        RegisteredStatus reportedStatus = RegisteredStatus.UP;
        int generation = 1;
        int version;
        int silentSeconds;
        boolean isRestored;

        void renew() {
            silentSeconds = 0;
            isRestored = false;
        }
    }

    @Test
    @Tag("daily-seed")
    void showsExactlyWhatHappened(@TempDir Path folder) throws Exception {
        MockRegistryBuilder builder = MockRegistry.builder()
                .clock(clock)
                .dataDirectory(folder)
                .staticInstance(instance(CONFIGURED_SERVICE, "c-1").build());
        startOnFixedPort(builder);
        open(registry);

        for (int round = 1; round <= ROUNDS; round++) {
            if (round % ROUNDS_PER_RESTART == 0) {
                restart(builder);
            }
            for (int step = 0; step < STEPS_PER_ROUND; step++) {
                runRandomStep();
            }
            String description = "seed " + SEED + ", round " + round;
            assertPageMatchesModel(description);
            if (random.nextInt(4) == 0) {
                List<String> liveHistory = browser.texts("#log li");
                open(registry);
                assertThat(browser.texts("#log li")).as(description).isEqualTo(liveHistory);
            }
            browser.run("document.querySelectorAll('#log li').forEach(line => line.classList.add('checked'))");
        }
    }

    private void restart(MockRegistryBuilder builder) {
        switch (random.nextInt(3)) {
            case 0 -> restartAs(builder);
            case 1 -> registry.restart();
            default -> {
                registry.restartEmpty();
                entries.clear();
                drainedKeys.clear();
            }
        }
        for (Entry entry : entries.values()) {
            entry.silentSeconds = 0;
            entry.isRestored = true;
        }
        String count = (entries.size() + 1) + " instances"; // One is configured.
        expectedLines.add("the registry restarted" + (entries.isEmpty() ? "" : " and restored " + count));
    }

    private void runRandomStep() throws Exception {
        Key key = new Key(SERVICES.get(random.nextInt(SERVICES.size())), "i-" + random.nextInt(IDS_PER_SERVICE));
        Entry entry = entries.get(key);
        if (random.nextInt(40) == 0) {
            joinAndLeaveSlowly();
        } else if (entry == null) {
            join(key);
        } else {
            change(key, entry);
        }
    }

    /** More instances than the page lists singly do the same, but not at the same time. */
    private void joinAndLeaveSlowly() {
        List<Key> keys = IntStream.range(0, IDS_PER_SERVICE + 1)
                .mapToObj(i -> new Key("spaced", "s-" + i))
                .toList();
        for (Key key : keys) {
            join(key);
            advance(3);
        }
        for (Key key : keys) {
            remove(key);
            advance(3);
        }
    }

    private void change(Key key, Entry entry) throws Exception {
        switch (random.nextInt(10)) {
            case 0, 1 -> registerAgain(key, entry);
            case 2, 3 -> sendHeartbeat(key, entry);
            case 4, 5 -> toggleDrain(key, entry);
            case 6 -> remove(key);
            default -> advance(random.nextInt(1, 15));
        }
    }

    private void join(Key key) {
        Entry entry = new Entry();
        entry.reportedStatus = randomStatus();
        entries.put(key, entry);
        sendRegistration(key, entry);
        expectedLines.add(key + " joined");
    }

    private void registerAgain(Key key, Entry entry) {
        List<String> changes = new ArrayList<>();
        if (random.nextBoolean()) {
            entry.generation++;
            changes.add("registered again");
        }
        RegisteredStatus previousStatus = entry.reportedStatus;
        entry.reportedStatus = randomStatus();
        if (entry.reportedStatus != previousStatus && !drainedKeys.contains(key)) {
            changes.add(previousStatus + " → " + entry.reportedStatus);
        }
        if (random.nextBoolean()) {
            entry.version++;
            changes.add("changed its metadata");
        }
        sendRegistration(key, entry);
        if (entry.reportedStatus != previousStatus && drainedKeys.contains(key)) {
            expectedLines.add(key + " reported " + entry.reportedStatus + " while drained");
        }
        if (!changes.isEmpty()) {
            expectedLines.add(key + " " + String.join(", ", changes));
        }
    }

    private void sendRegistration(Key key, Entry entry) {
        registry.register(instance(key.service, key.id)
                .generation(entry.generation)
                .status(entry.reportedStatus)
                .metadata("version", "1." + entry.version)
                .build());
        entry.renew();
    }

    private void sendHeartbeat(Key key, Entry entry) throws Exception {
        RegisteredStatus status = randomStatus();
        String path = "/services/" + key.service + "/instances/" + key.id + "/heartbeat";
        assertThat(send("PUT", path, "{\"status\":\"" + status + "\"}")).isLessThan(300);
        if (drainedKeys.contains(key) && status != entry.reportedStatus) {
            expectedLines.add(key + " reported " + status + " while drained");
        }
        RegisteredStatus previousStatus = listedStatus(key, entry);
        entry.reportedStatus = status;
        entry.renew();
        expectStatusChange(key, previousStatus, listedStatus(key, entry), "");
    }

    private void toggleDrain(Key key, Entry entry) throws Exception {
        RegisteredStatus previousStatus = listedStatus(key, entry);
        boolean wasDrained = drainedKeys.remove(key);
        if (!wasDrained) {
            drainedKeys.add(key);
        }
        String command = wasDrained ? "/resume" : "/drain";
        assertThat(send("PUT", "/page/services/" + key.service + "/instances/" + key.id + command, ""))
                .isEqualTo(204);
        expectStatusChange(key, previousStatus, listedStatus(key, entry), " by an operator");
    }

    private void expectStatusChange(Key key, RegisteredStatus previousStatus, RegisteredStatus status, String cause) {
        if (status != previousStatus) {
            expectedLines.add(key + " " + previousStatus + " → " + status + cause);
        }
    }

    private void remove(Key key) {
        entries.remove(key);
        if (random.nextBoolean()) {
            registry.deregister(key.service, key.id);
            expectedLines.add(key + " left");
        } else {
            registry.expire(key.service, key.id);
            expectedLines.add(key + " expired on request");
        }
    }

    private void advance(int seconds) {
        clock.advance(Duration.ofSeconds(seconds));
        entries.forEach((key, entry) -> {
            entry.silentSeconds += seconds;
            if (entry.silentSeconds >= TTL_SECONDS) {
                expectedLines.add(
                        key + " expired: no heartbeat for 30 s" + (entry.isRestored ? " since the restart" : ""));
            }
        });
        entries.values().removeIf(entry -> entry.silentSeconds >= TTL_SECONDS);
    }

    private RegisteredStatus randomStatus() {
        return RegisteredStatus.values()[random.nextInt(RegisteredStatus.values().length)];
    }

    private RegisteredStatus listedStatus(Key key, Entry entry) {
        return drainedKeys.contains(key) ? RegisteredStatus.DRAINING : entry.reportedStatus;
    }

    private void assertPageMatchesModel(String description) {
        List<String> statuses = new ArrayList<>();
        List<String> contacts = new ArrayList<>();
        entries.forEach((key, entry) -> {
            statuses.add(listedStatus(key, entry).name());
            contacts.add((entry.isRestored ? "restored " : "heartbeat ") + entry.silentSeconds + " s ago");
        });
        eventually(() -> {
            assertThat(sortBySubject(changes("#log li:not(.checked)").reversed()))
                    .as(description)
                    .isEqualTo(sortBySubject(expectedLines));
            assertThat(browser.texts(".card + .card .badge")).as(description).isEqualTo(statuses);
            assertThat(browser.texts(".card + .card .lease small"))
                    .as(description)
                    .map(text -> text.replace("late: ", ""))
                    .isEqualTo(contacts);
        });
        expectedLines.clear();
    }

    /** Keeps only the order of each instance's lines, because instances that expire together have no order. */
    private static List<String> sortBySubject(List<String> lines) {
        return lines.stream()
                .sorted(Comparator.comparing(line -> line.replaceFirst("^(\\S+ \\S+).*", "$1")))
                .toList();
    }
}
