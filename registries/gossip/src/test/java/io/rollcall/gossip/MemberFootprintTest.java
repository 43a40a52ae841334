package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.gossip.Messages.Alive;
import io.rollcall.gossip.Messages.MemberState;
import io.rollcall.gossip.Messages.PushPull;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.PausableClock;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MemberFootprintTest {
    private static final int MEMBERS = 10_000;
    private static final PausableClock CLOCK = new PausableClock();
    private static final BackendContext CONTEXT = BackendContext.of(CLOCK, Duration.ofSeconds(60));

    /** Returns a member at a local address where nothing is listening. */
    private static MemberState member(int number) {
        try {
            byte[] ip = {127, 1, (byte) (number >> 8), (byte) number};
            InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(ip), 7946);
            ServiceInstance instance = ServiceInstance.named("service-" + number % 100)
                    .id("instance-" + number)
                    .host(address.getAddress().getHostAddress())
                    .port(8080)
                    .version("1.4.0")
                    .metadata("team", "team-" + number % 10)
                    .generation(number)
                    .build();
            byte[] tags = Tags.write(List.of(instance), address);
            return new MemberState(new Alive(1, "member-" + number, address, tags, Alive.VERSIONS), Status.ALIVE);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sends the state of all members, and returns the response. */
    private static byte[] exchangeState(int port) {
        byte[] state = new Streams(new Keyring(List.of()))
                .write(new PushPull(
                        true,
                        IntStream.range(0, MEMBERS)
                                .mapToObj(MemberFootprintTest::member)
                                .toList(),
                        new byte[0]));
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write(state);
            return socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /**
     * Measures in a new JVM, whose heap holds nothing of earlier tests. By default, the serial collector would also
     * leave some dead objects in place, and report them as used.
     */
    @Test
    @Tag("process")
    void memberKeepsAtMostAKilobyteAboutAnother() {
        String port = Integer.toString(ServerProcess.freePort());
        try (ChildProcess process = ChildProcess.start(Measurement.class, List.of("-XX:MarkSweepDeadRatio=0"), port)) {
            assertThat(process.awaitExit()).as("%s", process.lines()).isZero();
            assertThat(process.lines()).as("warnings of the JDK").noneMatch(line -> line.startsWith("WARNING:"));
        }
    }

    static final class Measurement {
        public static void main(String[] args) throws IOException {
            int port = Integer.parseInt(args[0]);
            URI url = URI.create("gossip://127.0.0.1:" + port + "?port=" + port);
            LocalMember member = LocalMember.start(GossipUrl.of(url), CONTEXT);
            member.joinResult().join();
            long initialHeap = heap();

            // A cold JVM on a busy machine can exceed the 10 s that a member allows for an exchange.
            byte[] response = CLOCK.pauseDuring(() -> exchangeState(port));
            assertThat(response).isNotEmpty();
            assertThat(response[0]).isPositive();
            int services =
                    member.call(() -> member.directory().services()).join().size();

            assertThat(services).isEqualTo(100);
            // The message itself is released shortly afterwards.
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat((heap() - initialHeap) / MEMBERS)
                            .as("bytes for each other member")
                            .isBetween(100L, 1_024L));
            member.leave(new RegistryException(Kind.UNAVAILABLE, "the test is over"));
        }
    }
}
