package com.example.caller;

import java.lang.management.ManagementFactory;
import com.sun.management.ThreadMXBean;
import com.example.caller.CallerApplication.Clients;
import java.time.Duration;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Makes the calls that the benchmark asks for. */
@RestController
class CallController {
    private final Clients clients;
    private final Queue<Thread> openCalls = new ConcurrentLinkedQueue<>();

    /** @param requestBytes the size of a POST's JSON, or 0 for a GET */
    record Call(String url, int requestBytes, boolean javaClient) {}

    /** @param calls the number of calls per thread */
    record Turn(int threads, boolean virtual, int calls, int pauseMillis) {}

    record User(String name) {}

    CallController(Clients clients) {
        this.clients = clients;
    }

    /** Calls inside the served request, as the README's controller does. */
    @GetMapping("/call")
    String call(Call call) {
        return send(call, new User("x".repeat(call.requestBytes())));
    }

    /** Calls on new threads, which have ended when this method returns. */
    @GetMapping("/turn")
    void runTurn(Call call, Turn turn) throws InterruptedException, ExecutionException {
        User user = new User("x".repeat(call.requestBytes()));
        Callable<Void> caller = () -> {
            for (int i = 0; i < turn.calls(); i++) {
                send(call, user);
                if (turn.pauseMillis() > 0) {
                    Thread.sleep(Duration.ofMillis(turn.pauseMillis()));
                }
            }
            return null;
        };
        Thread.Builder threads = turn.virtual() ? Thread.ofVirtual() : Thread.ofPlatform();
        try (ExecutorService executor = Executors.newThreadPerTaskExecutor(threads.name("caller").factory())) {
            for (Future<Void> result : executor.invokeAll(Collections.nCopies(turn.threads(), caller))) {
                result.get();
            }
        }
    }

    /** Returns the bytes that all threads have allocated so far. */
    @GetMapping("/allocated-bytes")
    String allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Long.toString(threads.getTotalThreadAllocatedBytes());
    }

    /** Starts calls that wait for their responses in the background. */
    @GetMapping("/open-calls")
    void openCalls(Call call, int count) {
        for (int i = 0; i < count; i++) {
            openCalls.add(Thread.startVirtualThread(() -> call(call)));
        }
    }

    /** Waits until the open calls have ended. */
    @GetMapping("/await-calls")
    void awaitCalls() throws InterruptedException {
        for (Thread call = openCalls.poll(); call != null; call = openCalls.poll()) {
            call.join();
        }
    }

    private String send(Call call, User user) {
        RestClient client = call.javaClient() ? clients.javaClient() : clients.restClient();
        RestClient.RequestHeadersSpec<?> request = call.requestBytes() == 0
                ? client.get().uri(call.url())
                : client.post().uri(call.url()).contentType(MediaType.APPLICATION_JSON).body(user);
        return request.retrieve().body(String.class);
    }
}
