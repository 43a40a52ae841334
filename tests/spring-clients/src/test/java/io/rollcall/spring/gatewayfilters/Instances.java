package io.rollcall.spring.gatewayfilters;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rollcall.mock.net.HeldPort;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The servers behind the gateways. They use plain sockets, so that they can reset a connection. */
final class Instances implements AutoCloseable {
    static final String VISIT_HEADER = "x-visit";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> servers = new ArrayList<>();
    private final List<HeldPort> deadPorts = new ArrayList<>();
    private final Map<String, Recording> recordings = new ConcurrentHashMap<>();

    final String registry;

    /** The URL of a healthy server that is not in the registry. */
    final String fixedUrl;

    private record Recording(Situation situation, List<Message> requests) {}

    Instances() throws IOException {
        String liveAddresses = startServer("shop") + "," + startServer("shop");
        registry = "static:shop=" + liveAddresses
                + ";slow=" + liveAddresses
                + ";half=" + reserveDeadAddress() + "," + startServer("shop")
                + ";down=" + reserveDeadAddress() + "," + reserveDeadAddress()
                + ";other=" + startServer("other");
        fixedUrl = "http://" + startServer("fixed");
    }

    /** Returns the list that will receive the forwarded requests of a visit. */
    List<Message> expectVisit(String visitId, Situation situation) {
        Recording recording = new Recording(situation, new CopyOnWriteArrayList<>());
        recordings.put(visitId, recording);
        return recording.requests();
    }

    private String reserveDeadAddress() throws IOException {
        HeldPort port = HeldPort.at(new InetSocketAddress("127.0.0.1", 0));
        deadPorts.add(port);
        return "127.0.0.1:" + port.port();
    }

    private String startServer(String name) throws IOException {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        servers.add(server);
        threads.submit(() -> {
            while (true) {
                Socket socket = server.accept();
                threads.execute(() -> serve(name, socket));
            }
        });
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void serve(String name, Socket socket) {
        try (socket) {
            InputStream input = new BufferedInputStream(socket.getInputStream());
            String requestLine = sortParameters(readLine(input));
            Map<String, List<String>> headers = readHeaders(input);
            headers.get("host").replaceAll(host -> host.replace("127.0.0.1:" + socket.getLocalPort(), name));
            Recording recording = recordings.get(headers.get(VISIT_HEADER).get(0));
            String step = name.equals("shop")
                    ? recording.situation().step(recording.requests().size())
                    : "200";
            recording.requests().add(Message.of(name + " " + requestLine, headers, readBody(input, headers)));
            switch (step) {
                case "close" -> socket.shutdownOutput();
                case "reset" -> socket.setSoLinger(true, 0);
                case "hang" -> input.readAllBytes();
                default -> socket.getOutputStream().write(createResponse(name, step));
            }
        } catch (IOException e) {
            // The gateway has aborted the request, so a real instance would not process it either.
        }
    }

    /** With Spring Boot 3.5, the MVC gateway reorders the parameters under either balancer. */
    private static String sortParameters(String requestLine) {
        String[] parts = requestLine.replace(" HTTP/1.1", "").split("[?&]");
        Arrays.sort(
                parts,
                1,
                parts.length,
                Comparator.comparing(parameter -> parameter.split("=")[0]));
        return String.join(" ", parts);
    }

    /** Some headers name the status, so that a leftover of a failed attempt shows. */
    private static byte[] createResponse(String name, String status) {
        String body = "{\"from\":\"" + name + "\",\"secret\":" + status + "}";
        return String.join(
                        "\r\n",
                        "HTTP/1.1 " + status + " ",
                        "Connection: close",
                        "Content-Type: application/json",
                        "Content-Length: " + body.length(),
                        "Location: http://127.0.0.1:1/v2/next",
                        "Set-Cookie: status" + status + "=1",
                        "Vary: Accept",
                        "X-Status-" + status + ": yes",
                        "X-Tag: a",
                        "X-Tag: a",
                        "",
                        body)
                .getBytes(ISO_8859_1);
    }

    private static Map<String, List<String>> readHeaders(InputStream input) throws IOException {
        Map<String, List<String>> headers = new TreeMap<>();
        for (String line = readLine(input); !line.isEmpty(); line = readLine(input)) {
            String[] parts = line.split(":", 2);
            headers.computeIfAbsent(parts[0].toLowerCase(Locale.ROOT), name -> new ArrayList<>())
                    .add(parts[1].strip());
        }
        return headers;
    }

    private static String readBody(InputStream input, Map<String, List<String>> headers) throws IOException {
        if (!headers.containsKey("transfer-encoding")) {
            return readText(
                    input,
                    Integer.parseInt(
                            headers.getOrDefault("content-length", List.of("0")).get(0)));
        }
        StringBuilder body = new StringBuilder();
        int chunkSize;
        do {
            chunkSize = Integer.parseInt(readLine(input), 16);
            body.append(readText(input, chunkSize));
            readLine(input);
        } while (chunkSize > 0);
        return body.toString();
    }

    private static String readText(InputStream input, int length) throws IOException {
        byte[] bytes = input.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return new String(bytes, ISO_8859_1);
    }

    private static String readLine(InputStream input) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int nextByte = input.read(); nextByte != '\n'; nextByte = input.read()) {
            if (nextByte < 0) {
                throw new EOFException();
            }
            line.append((char) nextByte);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (ServerSocket server : servers) {
            server.close();
        }
        for (HeldPort port : deadPorts) {
            port.close();
        }
    }
}
