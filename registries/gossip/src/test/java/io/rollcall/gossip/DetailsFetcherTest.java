package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.gossip.Messages.Alive;
import io.rollcall.gossip.Messages.Message;
import io.rollcall.gossip.Messages.User;
import io.rollcall.model.ServiceInstance;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DetailsFetcherTest {
    private static final Message NO_INSTANCES = new User(DetailsFetcher.write(List.of()));

    private final Agenda time = new Agenda();
    private final List<String> results = new ArrayList<>();
    private final Map<String, Message> responses = new HashMap<>();
    private final DetailsFetcher details = new DetailsFetcher(
            new FakeWire(), (member, announcements) -> results.add(member.name() + " " + announcements.size()));

    /** A wire on which only some members respond over TCP. */
    private final class FakeWire implements Wire {
        @Override
        public long nanoTime() {
            return time.now();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            time.add(delay.toNanos(), task);
        }

        @Override
        public void send(InetSocketAddress recipient, byte[] packet) {}

        @Override
        public void request(InetSocketAddress recipient, Message message, Consumer<@Nullable Message> callback) {
            Message response = responses.get(recipient.getHostString());
            schedule(Duration.ofSeconds(response == null ? 10 : 0), () -> callback.accept(response));
        }
    }

    private void fetchFromAll(int members) {
        IntStream.rangeClosed(1, members).forEach(this::fetch);
    }

    private void fetch(int member) {
        InetSocketAddress address = new InetSocketAddress("10.0.0." + member, 7946);
        Alive alive = new Alive(1, "m" + member, address, new byte[0], Alive.VERSIONS);
        details.fetch(Member.alive(alive, 0), DetailsFetcher.revision(List.of()));
    }

    /** The tags are the same before and after the two changes, so gossip may never report a change. */
    @Test
    void fetchesAgainIfMemberChangedDuringFetchAndThenChangedBack() {
        ServiceInstance instance =
                ServiceInstance.named("orders").host("10.0.0.1").port(80).build();
        responses.put("10.0.0.1", new User(DetailsFetcher.write(List.of(instance))));
        fetch(1);

        responses.put("10.0.0.1", NO_INSTANCES);
        time.advance(Duration.ofMinutes(1).toNanos());

        assertThat(results).containsExactly("m1 1", "m1 0");
    }

    @Test
    void waitsAtMostThreeSecondsForUnresponsiveMembers() {
        fetchFromAll(20);
        List<Long> completionTimes = new ArrayList<>();

        details.runAfterFetches(() -> completionTimes.add(time.now()));
        time.advance(Duration.ofMinutes(1).toNanos());

        assertThat(completionTimes).containsExactly(Duration.ofSeconds(3).toNanos());
    }

    @Test
    void unresponsiveMembersDoNotHideOtherMembers() {
        IntStream.rangeClosed(1, 200)
                .filter(member -> member % 10 > 0)
                .forEach(member -> responses.put("10.0.0." + member, NO_INSTANCES));

        fetchFromAll(200);
        time.advance(Duration.ofSeconds(3).toNanos());

        assertThat(results).hasSize(180);
    }

    @Test
    void fetchesUpdatesBeforeRetryingUnresponsiveMembers() {
        fetchFromAll(100);
        time.advance(Duration.ofMinutes(1).toNanos());
        responses.put("10.0.0.200", NO_INSTANCES);

        fetch(200);
        time.advance(Duration.ofSeconds(11).toNanos());

        assertThat(results).containsExactly("m200 0");
    }

    @Test
    void malformedResponsesDoNotBlockOtherFetches() {
        int lastMember = DetailsFetcher.MAX_CONCURRENT_FETCHES + 1;
        for (int i = 1; i < lastMember; i++) {
            responses.put("10.0.0." + i, new User(new byte[] {'R', (byte) 0xdd}));
        }
        responses.put("10.0.0." + lastMember, NO_INSTANCES);

        fetchFromAll(lastMember);
        time.advance(Duration.ofMinutes(1).toNanos());

        assertThat(results).containsExactly("m" + lastMember + " 0");
    }
}
