package io.rollcall.ai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.openai.client.OpenAIClient;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.time.Duration;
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
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int QUESTIONS = 24;

    private final AtomicInteger asked = new AtomicInteger();
    private ModelServers servers;
    private Rollcall rollcall;
    private OpenAIClient ai;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
        IntStream.range(0, 3).forEach(server -> servers.metrics.put(server, queue(0)));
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
    void readsQueues(int load, String page) {
        assertThat(LoadPoller.load(page.replace("\\n", "\n"), -1)).isEqualTo(load);
    }

    @Test
    void skipsServerWithQueueOfOtherCallers() {
        String full = Chat.ask(ai, "hello");
        servers.metrics.put(Integer.parseInt(full), queue(20));

        await().atMost(PATIENCE).until(() -> IntStream.range(0, QUESTIONS).noneMatch(i -> askNew().equals(full)));
    }

    /** On a busy machine, the first poll may time out. The test then tries again with a new client. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstRequestSkipsServerWithQueue(boolean isSilent) {
        String home = Chat.ask(ai, "hello");
        servers.metrics.put(Integer.parseInt(home), queue(20));
        if (isSilent) {
            servers.silentPages.add(Integer.parseInt(home));
        }

        await().atMost(PATIENCE).until(() -> {
            try (Rollcall begun = servers.connect()) {
                return !Chat.ask(Chat.client(begun).build(), "hello").equals(home);
            }
        });
    }

    /** The slots endpoint reports no queue length, and other callers may have filled the server long ago. */
    @Test
    void concurrentFirstRequestsSkipServerWithoutFreeSlots() {
        servers.metrics.put(0, "[{\"is_processing\":true}]");

        await().atMost(PATIENCE).until(() -> {
            try (Rollcall begun = servers.connect()) {
                Chat.ask(Chat.client(begun).build(), "hello");
                DiscoveredService llama = begun.service("llama");
                return IntStream.range(0, QUESTIONS)
                        .mapToObj(i -> llama.select(RequestContext.keyed("question " + i)))
                        .noneMatch(call -> call.instance().authority().equals(servers.authority(0)));
            }
        });
    }

    @Test
    void conversationReturnsWhenItsServerHasNoQueue() {
        String home = Chat.ask(ai, "hello");
        servers.metrics.put(Integer.parseInt(home), queue(1));
        await().atMost(PATIENCE).until(() -> !Chat.ask(ai, "hello").equals(home));

        servers.metrics.put(Integer.parseInt(home), queue(0));

        await().atMost(PATIENCE).until(() -> Chat.ask(ai, "hello").equals(home));
    }

    /** Some servers use one thread per connection, and all threads may be busy. */
    @Test
    void requestsDoNotWaitForUnresponsiveMetricsEndpoint() {
        Chat.ask(ai, "hello");
        await().atMost(PATIENCE).until(() -> servers.pages.size() > 3);
        servers.silentPages.addAll(List.of(0, 1, 2));

        await().atMost(PATIENCE).until(() -> servers.pages.size() > 3 * 3);

        assertThat(Chat.ask(ai, "hello")).isNotEmpty();
    }

    @Test
    void pollsOnlyAfterFirstRequestAndWithItsCredentials() {
        assertThat(servers.pages).isEmpty();

        Chat.ask(ai, "hello");

        await().atMost(PATIENCE).until(() -> servers.pages.size() >= 3);
        assertThat(servers.pages)
                .extracting(page -> page.header("Authorization"))
                .containsOnly("Bearer none");
    }

    private String askNew() {
        return Chat.ask(ai, "question " + asked.incrementAndGet());
    }

    private static String queue(int waiting) {
        return "llamacpp:requests_processing 2\nllamacpp:requests_deferred " + waiting + "\n";
    }
}
