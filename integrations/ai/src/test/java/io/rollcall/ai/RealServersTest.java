package io.rollcall.ai;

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
import java.time.Duration;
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
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final OkHttpClient DIRECT =
            new OkHttpClient.Builder().readTimeout(PATIENCE).build();

    @TempDir
    private Path folder;

    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private volatile boolean isOver;
    private @Nullable Rollcall open;

    @AfterEach
    void stop() {
        isOver = true;
        callers.shutdownNow();
        if (open != null) {
            open.close();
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
            processes.get(i).awaitReady(() -> answers(address, "/health"));
        }
    }

    private void launch(ServerProcess process) {
        processes.add(process);
        process.launch();
    }

    private static boolean answers(String address, String path) throws IOException {
        Request request = new Request.Builder().url("http://" + address + path).build();
        try (Response response = DIRECT.newCall(request).execute()) {
            return response.isSuccessful();
        }
    }

    private Rollcall connect() {
        Rollcall connected = Rollcall.builder()
                .registry("static:llama=" + String.join(",", addresses))
                .service("llama", Models.policy())
                .listener(new RollcallListener() {
                    @Override
                    public void onCallAttempt(CallAttemptEvent event) {
                        asked.add(event.instance().authority());
                    }
                })
                .build();
        open = connected;
        return connected;
    }

    /** Sends the given number of different requests concurrently, and waits for the responses. */
    private void ask(OpenAIClient ai, int questions) {
        List<CompletableFuture<Void>> answers = IntStream.range(0, questions)
                .mapToObj(i ->
                        Chat.question("question " + i).maxCompletionTokens(20).build())
                .map(question ->
                        CompletableFuture.runAsync(() -> ai.chat().completions().create(question), callers))
                .toList();
        assertThat(answers).allSatisfy(answer -> assertThat(answer).succeedsWithin(PATIENCE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--metrics", "--slots"})
    void skipsServerWithQueueOfOtherCallers(String page) throws IOException {
        startLlamas(page);
        Rollcall rollcall = connect();
        OpenAIClient ai = Chat.client(rollcall).build();
        ask(ai, 1);
        DiscoveredService llama = rollcall.service("llama");
        String full = addresses.get(0);
        IntStream.range(0, 20).forEach(i -> callers.execute(() -> occupy(full)));
        await().atMost(PATIENCE)
                .until(() -> IntStream.range(0, 100)
                        .mapToObj(i -> llama.choose(RequestContext.keyed("key " + i)))
                        .noneMatch(server -> server.authority().equals(full)));

        assertPassedOver(full, ai);
        rollcall.close();
        assertPassedOver(full, Chat.client(connect()).build()); // This client has no load reports yet.
    }

    private void assertPassedOver(String full, OpenAIClient ai) {
        asked.clear();
        for (int i = 0; i < 6; i++) {
            ask(ai, 4);
        }
        assertThat(asked).hasSize(24).filteredOn(full::equals).hasSizeLessThan(3);
    }

    /** Keeps a server busy with consecutive long requests. */
    private void occupy(String address) {
        String question = "{'model': 'm', 'ignore_eos': true, 'messages': [{'role': 'user', 'content': 'hello'}]}";
        Request request = new Request.Builder()
                .url("http://" + address + "/v1/chat/completions")
                .post(RequestBody.create(question.replace('\'', '"'), MediaType.get("application/json")))
                .build();
        while (!isOver) {
            try {
                DIRECT.newCall(request).execute().close();
            } catch (IOException e) {
                // The request timed out, or the test has ended.
            }
        }
    }

    @Test
    void turnsFindTheirConversationInTheCache() throws IOException {
        startLlamas();
        OpenAIClient ai = Chat.client(connect()).build();
        List<Long> known = new ArrayList<>();
        List<ChatCompletionCreateParams.Builder> talks = IntStream.range(0, 6)
                .mapToObj(i -> Chat.question((i + " ").repeat(500)).maxCompletionTokens(20))
                .toList();

        for (int turn = 0; turn < 4; turn++) {
            for (ChatCompletionCreateParams.Builder talk : talks) {
                ChatCompletion answer = ai.chat().completions().create(talk.build());
                known.add(answer.usage()
                        .flatMap(CompletionUsage::promptTokensDetails)
                        .flatMap(CompletionUsage.PromptTokensDetails::cachedTokens)
                        .orElse(0L));
                talk.addMessage(answer.choices().get(0).message()).addUserMessage("turn " + turn);
            }
        }

        assertThat(known.subList(talks.size(), known.size()))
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
            await().atMost(PATIENCE).ignoreExceptions().until(() -> answers(address, "/api/version"));
            try (ChildProcess create = ollama(address, "create", "m", "-f", file.toString())) {
                assertThat(create.awaitExit()).as("%s", create.lines()).isZero();
            }
            addresses.add(address);

            ask(Chat.client(connect()).build(), 8);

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
