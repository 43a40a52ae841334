package io.rollcall.spring.servers;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A Node.js server with its defaults. A request for {@code /compute} blocks its event loop for 0.8 s. */
final class NodeServer implements RealServer {
    /** It has no double quotes, which Windows would remove from the argument. */
    private static final String SCRIPT = """
            const held = [];
            const server = require('http').createServer((request, response) => request.resume().on('end', () => {
              const [path, id] = request.url.split('?');
              console.log(id);
              if (path === '/hold') return held.push(response);
              if (path === '/release') held.splice(0).forEach(other => other.end());
              if (path === '/compute') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800);
              response.end();
            })).listen(0, '127.0.0.1', () => console.log(String(server.address().port)));
            process.stdin.resume().on('end', () => process.exit());
            """;

    private final Queue<String> arrivals = new ConcurrentLinkedQueue<>();
    private final Process process;
    private final int port;

    NodeServer() throws IOException {
        process = new ProcessBuilder("node", "-e", SCRIPT)
                .redirectErrorStream(true)
                .start();
        BufferedReader output = process.inputReader();
        port = Integer.parseInt(output.readLine());
        Thread.ofPlatform().daemon().start(() -> output.lines().forEach(arrivals::add));
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public int countArrivals(String id) {
        return Collections.frequency(arrivals, id);
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
