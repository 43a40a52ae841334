package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.SharedThreads;
import io.rollcall.registry.internal.json.Untrusted;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a poll saves the work for a delta that the server repeats, and loses nothing. */
class EurekaRepeatedDeltaTest extends EurekaListsFixture {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private ManualWatch watch;

    /** Updates run on the test's thread, so that the test can count their allocation. */
    @BeforeEach
    void watchOrders() {
        BackendContext context = newContext();
        SharedThreads threads = new SharedThreads(context.threads().timer(), Runnable::run);
        register("orders", "a");
        watch = new ManualWatch(newEndpoint(context.toBuilder().threads(threads).build()), "orders");
        emptyDelta();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repeatedDeltaAllocatesAboutAsMuchAsEmptyDelta(boolean compressed) throws IOException {
        proxy.respond(DELTA, proxy.read(DELTA), compressed);
        long emptyDeltaBytes = measureCheapestPoll();

        IntStream.range(0, 200).forEach(number -> register("service-" + number, "instance-" + number));
        proxy.respond(DELTA, proxy.read(DELTA), compressed);

        assertThat(measureCheapestPoll()).isLessThan(2 * emptyDeltaBytes);
        assertThat(proxy.count(ALL_APPS)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void appliesDeltaThatDiffersOnlyInOneCharacter(boolean compressed) throws IOException {
        register("orders", "b");
        String delta = proxy.read(DELTA);
        for (int padding : List.of(0, 8_000, 20_000)) {
            for (String host : List.of("b.test", "c.test")) {
                proxy.respond(DELTA, " ".repeat(padding) + delta.replace("b.test", host), compressed);
                pollTwice();

                assertThat(watch.latest("orders").instances().get(1).host()).isEqualTo(host);
            }
        }
        assertThat(proxy.count(ALL_APPS)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsInvalidDeltaEachTimeAlthoughItStartsLikeLastDelta(boolean compressed) throws IOException {
        String delta = proxy.read(DELTA);
        for (String invalidDelta : List.of(delta.substring(0, delta.length() - 1), delta + "}", "")) {
            proxy.respond(DELTA, delta, compressed);
            pollTwice();
            proxy.respond(DELTA, invalidDelta, compressed);

            assertThatThrownBy(watch::poll).isInstanceOf(RegistryException.class);
            assertThatThrownBy(watch::poll).isInstanceOf(RegistryException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void limitsSizeOfDeltaThatStartsLikeLastDelta(boolean compressed) throws IOException {
        String delta = proxy.read(DELTA);
        proxy.respond(DELTA, delta, compressed);
        watch.poll();

        proxy.respond(DELTA, delta + " ".repeat(Untrusted.MAX_BODY + 1 - delta.length()), compressed);

        assertThatThrownBy(watch::poll).hasMessageContaining("larger than " + Untrusted.MAX_BODY + " bytes");
    }

    @Test
    void repeatedDeltaConfirmsListAndResetsAgeOfCopy() {
        register("orders", "b");
        proxy.cache(DELTA);
        watch.poll();
        watch.confirmations.set(0);

        for (int poll = 0; poll < 3; poll++) {
            clocks.advanceSeconds(100);
            watch.poll();
        }

        assertThat(watch.confirmations).hasValue(3);
        assertThat(proxy.count(ALL_APPS)).isOne();
    }

    @Test
    void appliesRepeatedDeltaToOlderDownload() {
        proxy.cache(ALL_APPS);
        register("orders", "b");
        proxy.cache(DELTA);
        watch.poll();
        clocks.advanceSeconds(120);
        watch.poll();
        assertThat(ids(watch.latest("orders"))).containsExactly("a");

        watch.poll();

        assertThat(ids(watch.latest("orders"))).containsExactly("a", "b");
    }

    @Test
    void repeatedDeltaWithOtherHashIsRepairedAfterFailedDownload() {
        register("orders", "b");
        emptyDelta();
        register("orders", "c");
        proxy.cache(DELTA);
        proxy.reject(ALL_APPS, 503);
        assertThatThrownBy(watch::poll).hasMessageContaining("status 503");
        proxy.cache(ALL_APPS);

        watch.poll();

        assertThat(ids(watch.latest("orders"))).containsExactly("a", "b", "c");
    }

    private void emptyDelta() {
        proxy.read(DELTA);
        registryClock.advance(Duration.ofMinutes(4));
    }

    private void pollTwice() {
        watch.poll();
        watch.poll();
    }

    /** Returns the bytes that a poll allocates. The minimum excludes class loading, and the first parsing. */
    private long measureCheapestPoll() {
        long minBytes = Long.MAX_VALUE;
        for (int poll = 0; poll < 10; poll++) {
            long startBytes = THREADS.getCurrentThreadAllocatedBytes();
            watch.poll();
            minBytes = Math.min(minBytes, THREADS.getCurrentThreadAllocatedBytes() - startBytes);
        }
        return minBytes;
    }
}
