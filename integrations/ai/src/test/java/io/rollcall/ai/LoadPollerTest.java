package io.rollcall.ai;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.openai.client.OpenAIClient;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with servers that queue requests when they are full and report the queue only through their metrics. */
class LoadPollerTest {
    private static final int PROMPTS = 24;

    private final AtomicInteger promptCount = new AtomicInteger();
    private ModelServers servers;
    private Rollcall rollcall;
    private OpenAIClient ai;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
        IntStream.range(0, 3).forEach(server -> servers.metrics.put(server, metricsWithQueue(0)));
        rollcall = servers.connect();
        ai = Chat.client(rollcall).build();
    }

    @AfterEach
    void stop() {
        rollcall.close();
        servers.close();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            0,  'llamacpp:requests_processing 2\nllamacpp:requests_deferred 0\n'
            27, '# HELP llamacpp:requests_deferred Number\nllamacpp:requests_processing 2\nllamacpp:requests_deferred 23\n'
            0,  'vllm:num_requests_running{engine="0"} 64.0\nvllm:num_requests_waiting{engine="0"} 0.0\n'
            13, 'vllm:num_requests_running{engine="0"} 2.0\nvllm:num_requests_running{engine="1"} 3.0\nvllm:num_requests_waiting{engine="0"} 3.0\n'
            0,  '[{"id":0,"is_processing":true,"params":{}},{"id":1,"is_processing":false}]'
            4,  '[{"id":0,"is_processing":true,"params":{}},{"id":1,"is_processing":true}]'
            -1, '{"error":{"code":501,"message":"This server does not support metrics endpoint."}}'
            -1, ''
            1000000, 'vllm:num_requests_running 999999\nvllm:num_requests_waiting 999999\n'
            """)
    void readsQueues(int load, String body) {
        assertThat(LoadPoller.parseLoad(body.replace("\\n", "\n"), -1)).isEqualTo(load);
    }

    @Test
    void skipsServerWithQueueOfOtherCallers() {
        String busyServer = Chat.send(ai, "hello");
        servers.metrics.put(Integer.parseInt(busyServer), metricsWithQueue(20));

        await().atMost(AWAIT_TIMEOUT)
                .until(() -> IntStream.range(0, PROMPTS)
                        .noneMatch(i -> sendNewPrompt().equals(busyServer)));
    }

    /** On a busy machine, the first poll may time out. The test then tries again with a new client. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstRequestSkipsServerWithQueue(boolean unresponsive) {
        String firstServer = Chat.send(ai, "hello");
        servers.metrics.put(Integer.parseInt(firstServer), metricsWithQueue(20));
        if (unresponsive) {
            servers.unresponsiveMetrics.add(Integer.parseInt(firstServer));
        }

        await().atMost(AWAIT_TIMEOUT).until(() -> {
            try (Rollcall newRollcall = servers.connect()) {
                return !Chat.send(Chat.client(newRollcall).build(), "hello").equals(firstServer);
            }
        });
    }

    /** The slots endpoint reports no queue length, and other callers may have filled the server long ago. */
    @Test
    void concurrentFirstRequestsSkipServerWithoutFreeSlots() {
        servers.metrics.put(0, "[{\"is_processing\":true}]");

        await().atMost(AWAIT_TIMEOUT).until(() -> {
            try (Rollcall newRollcall = servers.connect()) {
                Chat.send(Chat.client(newRollcall).build(), "hello");
                DiscoveredService llama = newRollcall.service("llama");
                return IntStream.range(0, PROMPTS)
                        .mapToObj(i -> llama.select(RequestContext.keyed("question " + i)))
                        .noneMatch(call -> call.instance().authority().equals(servers.authority(0)));
            }
        });
    }

    @Test
    void conversationReturnsWhenItsServerHasNoQueue() {
        String firstServer = Chat.send(ai, "hello");
        servers.metrics.put(Integer.parseInt(firstServer), metricsWithQueue(1));
        await().atMost(AWAIT_TIMEOUT).until(() -> !Chat.send(ai, "hello").equals(firstServer));

        servers.metrics.put(Integer.parseInt(firstServer), metricsWithQueue(0));

        await().atMost(AWAIT_TIMEOUT).until(() -> Chat.send(ai, "hello").equals(firstServer));
    }

    /** Some servers use one thread per connection, and all threads may be busy. */
    @Test
    void requestsDoNotWaitForUnresponsiveMetricsEndpoint() {
        Chat.send(ai, "hello");
        await().atMost(AWAIT_TIMEOUT).until(() -> servers.metricsRequests.size() > 3);
        servers.unresponsiveMetrics.addAll(List.of(0, 1, 2));

        await().atMost(AWAIT_TIMEOUT).until(() -> servers.metricsRequests.size() > 3 * 3);

        assertThat(Chat.send(ai, "hello")).isNotEmpty();
    }

    @Test
    void pollsOnlyAfterFirstRequestAndWithItsCredentials() {
        assertThat(servers.metricsRequests).isEmpty();

        Chat.send(ai, "hello");

        await().atMost(AWAIT_TIMEOUT).until(() -> servers.metricsRequests.size() >= 3);
        assertThat(servers.metricsRequests)
                .extracting(poll -> poll.header("Authorization"))
                .containsOnly("Bearer none");
    }

    private String sendNewPrompt() {
        return Chat.send(ai, "question " + promptCount.incrementAndGet());
    }

    private static String metricsWithQueue(int queueLength) {
        return "llamacpp:requests_processing 2\nllamacpp:requests_deferred " + queueLength + "\n";
    }
}
