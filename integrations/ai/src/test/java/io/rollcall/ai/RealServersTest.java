package io.rollcall.ai;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.openai.client.OpenAIClient;
import com.openai.models.chat.completions.ChatCompletion;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import com.openai.models.completions.CompletionUsage;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.model.RequestContext;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests against real llama.cpp and Ollama servers. */
@Tag("process")
@Tag("slow")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RealServersTest {
    private static final OkHttpClient DIRECT_CLIENT =
            new OkHttpClient.Builder().readTimeout(AWAIT_TIMEOUT).build();

    @TempDir
    private Path folder;

    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final List<String> calledServers = new CopyOnWriteArrayList<>();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private volatile boolean stopped;
    private @Nullable Rollcall openRollcall;

    @AfterEach
    void stop() {
        stopped = true;
        callers.shutdownNow();
        if (openRollcall != null) {
            openRollcall.close();
        }
        processes.forEach(ServerProcess::close);
    }

    private static Path program(String name) {
        return Prerequisite.program(
                name, "ROLLCALL_MODEL_SERVERS_DIR", "model-servers", "integrations/ai/install-model-servers.sh");
    }

    /** Starts three llama.cpp servers with two slots each. */
    private void startLlamas(String... options) throws IOException {
        Path server = program("llama.cpp/bin/llama-server");
        Path model = TinyModel.write(folder.resolve("tiny.gguf"));
        for (int i = 0; i < 3; i++) {
            int port = ServerProcess.freePort();
            launch(new ServerProcess(server)
                    .with("-m", model.toString(), "--host", "127.0.0.1", "--port", Integer.toString(port))
                    .with("-t", "1", "-np", "2", "-c", "16384", "-sps", "0")
                    .with(options));
            addresses.add("127.0.0.1:" + port);
        }
        for (int i = 0; i < 3; i++) {
            String address = addresses.get(i);
            processes.get(i).awaitReady(() -> responds(address, "/health"));
        }
    }

    private void launch(ServerProcess process) {
        processes.add(process);
        process.launch();
    }

    private static boolean responds(String address, String path) throws IOException {
        Request request = new Request.Builder().url("http://" + address + path).build();
        try (Response response = DIRECT_CLIENT.newCall(request).execute()) {
            return response.isSuccessful();
        }
    }

    private Rollcall connect() {
        Rollcall rollcall = Rollcall.builder()
                .registry("static:llama=" + String.join(",", addresses))
                .service("llama", Models.policy())
                .listener(new RollcallListener() {
                    @Override
                    public void onCallAttempt(CallAttemptEvent event) {
                        calledServers.add(event.instance().authority());
                    }
                })
                .build();
        openRollcall = rollcall;
        return rollcall;
    }

    /** Sends the given number of different requests concurrently, and waits for the responses. */
    private void sendPrompts(OpenAIClient ai, int count) {
        List<CompletableFuture<Void>> responses = IntStream.range(0, count)
                .mapToObj(i ->
                        Chat.request("question " + i).maxCompletionTokens(20).build())
                .map(request ->
                        CompletableFuture.runAsync(() -> ai.chat().completions().create(request), callers))
                .toList();
        assertThat(responses).allSatisfy(response -> assertThat(response).succeedsWithin(AWAIT_TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--metrics", "--slots"})
    void skipsServerWithQueueOfOtherCallers(String endpointOption) throws IOException {
        startLlamas(endpointOption);
        Rollcall rollcall = connect();
        OpenAIClient ai = Chat.client(rollcall).build();
        sendPrompts(ai, 1);
        DiscoveredService llama = rollcall.service("llama");
        String busyServer = addresses.get(0);
        IntStream.range(0, 20).forEach(i -> callers.execute(() -> keepBusy(busyServer)));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> IntStream.range(0, 100)
                        .mapToObj(i -> llama.choose(RequestContext.keyed("key " + i)))
                        .noneMatch(server -> server.authority().equals(busyServer)));

        assertSkipped(busyServer, ai);
        rollcall.close();
        assertSkipped(busyServer, Chat.client(connect()).build()); // This client has no load reports yet.
    }

    private void assertSkipped(String busyServer, OpenAIClient ai) {
        calledServers.clear();
        for (int i = 0; i < 6; i++) {
            sendPrompts(ai, 4);
        }
        assertThat(calledServers).hasSize(24).filteredOn(busyServer::equals).hasSizeLessThan(3);
    }

    /** Keeps a server busy with consecutive long requests. */
    private void keepBusy(String address) {
        String body = "{'model': 'm', 'ignore_eos': true, 'messages': [{'role': 'user', 'content': 'hello'}]}";
        Request request = new Request.Builder()
                .url("http://" + address + "/v1/chat/completions")
                .post(RequestBody.create(body.replace('\'', '"'), MediaType.get("application/json")))
                .build();
        while (!stopped) {
            try {
                DIRECT_CLIENT.newCall(request).execute().close();
            } catch (IOException e) {
                // The request timed out, or the test has ended.
            }
        }
    }

    @Test
    void hitsPrefixCacheOnLaterTurns() throws IOException {
        startLlamas();
        OpenAIClient ai = Chat.client(connect()).build();
        List<Long> cachedTokens = new ArrayList<>();
        List<ChatCompletionCreateParams.Builder> conversations = IntStream.range(0, 6)
                .mapToObj(i -> Chat.request((i + " ").repeat(500)).maxCompletionTokens(20))
                .toList();

        for (int turn = 0; turn < 4; turn++) {
            for (ChatCompletionCreateParams.Builder conversation : conversations) {
                ChatCompletion response = ai.chat().completions().create(conversation.build());
                cachedTokens.add(response.usage()
                        .flatMap(CompletionUsage::promptTokensDetails)
                        .flatMap(CompletionUsage.PromptTokensDetails::cachedTokens)
                        .orElse(0L));
                conversation.addMessage(response.choices().get(0).message()).addUserMessage("turn " + turn);
            }
        }

        assertThat(cachedTokens.subList(conversations.size(), cachedTokens.size()))
                .hasSize(18)
                .filteredOn(tokens -> tokens >= 1_000)
                .hasSizeGreaterThan(11);
    }

    /** Ollama loads the model during these requests, and it accepts only its own host name. */
    @Test
    void coldOllamaServesManyConcurrentRequests() throws IOException {
        String address = "127.0.0.1:" + ServerProcess.freePort();
        TinyModel.write(folder.resolve("tiny.gguf"));
        Path file = Files.writeString(folder.resolve("Modelfile"), "FROM ./tiny.gguf\nPARAMETER num_thread 1\n");
        try (ChildProcess server = ollama(address, "serve")) {
            await().atMost(AWAIT_TIMEOUT).ignoreExceptions().until(() -> responds(address, "/api/version"));
            try (ChildProcess create = ollama(address, "create", "m", "-f", file.toString())) {
                assertThat(create.awaitExit()).as("%s", create.lines()).isZero();
            }
            addresses.add(address);

            sendPrompts(Chat.client(connect()).build(), 8);

            assertThat(server.isAlive()).isTrue();
        }
    }

    private ChildProcess ollama(String address, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("HOME=" + folder, "OLLAMA_MODELS=" + folder.resolve("models"), "OLLAMA_HOST=" + address));
        command.add(program("ollama/bin/ollama").toString());
        command.addAll(List.of(arguments));
        return ChildProcess.startScript(Path.of("/usr/bin/env"), command.toArray(String[]::new));
    }
}
