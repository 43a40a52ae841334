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
    private final List<String> found = new ArrayList<>();
    private final Map<String, Message> answers = new HashMap<>();
    private final DetailsFetcher details = new DetailsFetcher(
            new Streams(), (member, announcements) -> found.add(member.name() + " " + announcements.size()));

    /** A wire on which only some members respond over TCP. */
    private final class Streams implements Wire {
        @Override
        public long nanoTime() {
            return time.now();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            time.add(delay.toNanos(), task);
        }

        @Override
        public void send(InetSocketAddress to, byte[] packet) {}

        @Override
        public void request(InetSocketAddress to, Message message, Consumer<@Nullable Message> answer) {
            Message known = answers.get(to.getHostString());
            schedule(Duration.ofSeconds(known == null ? 10 : 0), () -> answer.accept(known));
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
        ServiceInstance temporary =
                ServiceInstance.named("orders").host("10.0.0.1").port(80).build();
        answers.put("10.0.0.1", new User(DetailsFetcher.write(List.of(temporary))));
        fetch(1);

        answers.put("10.0.0.1", NO_INSTANCES);
        time.pass(Duration.ofMinutes(1).toNanos());

        assertThat(found).containsExactly("m1 1", "m1 0");
    }

    @Test
    void waitsAtMostThreeSecondsForUnresponsiveMembers() {
        fetchFromAll(20);
        List<Long> known = new ArrayList<>();

        details.whenKnown(() -> known.add(time.now()));
        time.pass(Duration.ofMinutes(1).toNanos());

        assertThat(known).containsExactly(Duration.ofSeconds(3).toNanos());
    }

    @Test
    void unresponsiveMembersDoNotHideOtherMembers() {
        IntStream.rangeClosed(1, 200)
                .filter(member -> member % 10 > 0)
                .forEach(member -> answers.put("10.0.0." + member, NO_INSTANCES));

        fetchFromAll(200);
        time.pass(Duration.ofSeconds(3).toNanos());

        assertThat(found).hasSize(180);
    }

    @Test
    void fetchesUpdatesBeforeRetryingUnresponsiveMembers() {
        fetchFromAll(100);
        time.pass(Duration.ofMinutes(1).toNanos());
        answers.put("10.0.0.200", NO_INSTANCES);

        fetch(200);
        time.pass(Duration.ofSeconds(11).toNanos());

        assertThat(found).containsExactly("m200 0");
    }

    @Test
    void damagedAnswersKeepNoOtherMemberWaiting() {
        int last = DetailsFetcher.MAX_CONCURRENT_FETCHES + 1;
        for (int i = 1; i < last; i++) {
            answers.put("10.0.0." + i, new User(new byte[] {'R', (byte) 0xdd}));
        }
        answers.put("10.0.0." + last, NO_INSTANCES);

        fetchFromAll(last);
        time.pass(Duration.ofMinutes(1).toNanos());

        assertThat(found).containsExactly("m" + last + " 0");
    }
}
