import io.rollcall.loadbalancer.*;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.*;
import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;

public class CacheClient {
    public static void main(String[] args) throws IOException {
        LoadBalancer cache = LoadBalancer.builder("cache")
                .policy(ServicePolicy.builder()
                        .require(Subset.env("prod").and(Subset.version("1.x")))
                        .build())
                .build();
        cache.update(List.of( // Call this again whenever the instances change.
                instance(startServer("large"), "1.4.0", "prod", 300),
                instance(startServer("small"), "1.5.0", "prod", 100),
                instance(1, "1.5.0", "prod", 100), // Nothing listens at this port.
                instance(startServer("canary"), "2.0.0", "prod", 100),
                instance(startServer("staging"), "1.4.0", "staging", 100)));

        var timer = Executors.newSingleThreadScheduledExecutor();
        timer.scheduleWithFixedDelay(cache::tick, 250, 250, TimeUnit.MILLISECONDS);
        try {
            Map<String, Integer> counts = new TreeMap<>();
            for (int i = 0; i < 400; i++) {
                counts.merge(get(cache, "name"), 1, Integer::sum);
            }
            System.out.println(counts);
            get(cache, "color");
        } catch (NoSuchElementException e) {
            System.out.println("not found: " + e.getMessage());
        } finally {
            timer.shutdown();
        }
    }

    static ServiceInstance instance(int port, String version, String env, int weight) {
        return ServiceInstance.named("cache").host("127.0.0.1").port(port)
                .version(version).env(env).weight(weight).build();
    }

    /** Tries up to three instances. */
    static String get(LoadBalancer cache, String key) throws IOException {
        Selection selection = cache.select(RequestContext.empty());
        while (true) {
            try {
                return attempt(selection, key);
            } catch (IOException e) { // Retry a write only after a ConnectException.
                if (selection.attempt() == 3) {
                    throw e;
                }
                selection = selection.next().orElseThrow(() -> e);
            }
        }
    }

    static String attempt(Selection selection, String key) throws IOException {
        try (selection) { // Without an outcome, the call counts as failed.
            try {
                String value = send(selection.instance(), key);
                selection.succeeded();
                return value;
            } catch (NoSuchElementException e) { // The instance is healthy.
                selection.complete(Outcome.CLIENT_ERROR);
                throw e;
            } catch (ConnectException e) {
                selection.complete(Outcome.CONNECTION_REFUSED);
                throw e;
            } catch (SocketTimeoutException e) {
                selection.complete(Outcome.TIMEOUT);
                throw e;
            }
        }
    }

    /** Replace this method with your protocol's client. */
    static String send(ServiceInstance instance, String key) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(instance.host(), instance.port()), 5000);
            socket.setSoTimeout(5000);
            socket.getOutputStream().write((key + "\n").getBytes());
            String value = readLine(socket);
            if (value.isEmpty()) {
                throw new NoSuchElementException(key);
            }
            return value;
        }
    }

    /** Starts a server that knows only the key "name", and returns its port. */
    static int startServer(String name) throws IOException {
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
        Thread thread = new Thread(() -> {
            while (true) {
                try (Socket socket = server.accept()) {
                    String value = readLine(socket).equals("name") ? name : "";
                    socket.getOutputStream().write((value + "\n").getBytes());
                } catch (IOException e) {
                    e.printStackTrace();
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return server.getLocalPort();
    }

    static String readLine(Socket socket) throws IOException {
        var reader = new BufferedReader(new InputStreamReader(socket.getInputStream()));
        return Optional.ofNullable(reader.readLine()).orElseThrow(EOFException::new);
    }
}
