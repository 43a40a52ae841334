package io.rollcall.internal.tcp;

import io.rollcall.time.TimeSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads Linux's {@code /proc/net/tcp} and {@code tcp6}. The JDK supports neither {@code TCP_USER_TIMEOUT} nor
 * {@code TCP_INFO}, so these files are the only way to learn that sent data is not being acknowledged. The kernel
 * documents the format in {@code Documentation/networking/proc_net_tcp.rst}. This record is immutable.
 *
 * @param directory the directory that contains both files
 */
record ProcTcpTable(String directory) implements TcpTable {
    private static final int HEX = 16;
    private static final int DIGITS_PER_WORD = 8;

    /** The kernel's column {@code timeout} counts unanswered probes, which it sends while it cannot send data. */
    private static final Pattern HEADER = Pattern.compile(
            " *sl +local_address +rem\\w*_address +st tx_queue rx_queue tr tm->when retrnsmt +uid +timeout ");

    private static final Pattern ROW = Pattern.compile(" *\\d+: (?<local>\\w+:\\w+) (?<remote>\\w+:\\w+) \\w+"
            + " (?<queued>\\w+):\\w+ \\w+:\\w+ (?<retransmissions>\\w+) +\\d+ +(?<probes>\\d+) ");

    @Override
    public Reading read(Set<Endpoints> connections) throws IOException {
        LongSupplier cpuClock = cpuClock();
        long startNanos = cpuClock.getAsLong();
        Map<Endpoints, Row> rows = new HashMap<>();
        Path ipv6File = Path.of(directory, "tcp6");
        if (Files.exists(ipv6File)) { // If the system has IPv6, the JDK uses such sockets for IPv4 addresses too.
            read(ipv6File, connections, rows);
        }
        if (rows.size() < connections.size()) {
            read(Path.of(directory, "tcp"), connections, rows);
        }
        return new Reading(rows, Duration.ofNanos(cpuClock.getAsLong() - startNanos));
    }

    /** Returns the thread's CPU clock if there is one. On a busy machine, elapsed time would exaggerate the cost. */
    private static LongSupplier cpuClock() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return threads.isCurrentThreadCpuTimeSupported() && threads.getCurrentThreadCpuTime() >= 0
                ? threads::getCurrentThreadCpuTime
                : TimeSource.system()::nanoTime;
    }

    private static void read(Path file, Set<Endpoints> connections, Map<Endpoints, Row> rows) throws IOException {
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            if (!HEADER.matcher(String.valueOf(reader.readLine())).lookingAt()) {
                throw new IOException(file + " has an unknown header");
            }
            Matcher row = ROW.matcher("");
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (!row.reset(line).lookingAt()) {
                    throw new IOException(file + " has a row in an unknown format");
                }
                Endpoints endpoints =
                        new Endpoints(parseAddress(row.group("local")), parseAddress(row.group("remote")));
                if (connections.contains(endpoints)) {
                    int retransmissions = Integer.parseInt(row.group("retransmissions"), HEX);
                    int probes = Integer.parseInt(row.group("probes"));
                    long queuedBytes = Long.parseLong(row.group("queued"), HEX);
                    rows.put(endpoints, new Row(queuedBytes, Math.max(retransmissions, probes)));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " has a number in an unknown format", e);
        }
    }

    /** Parses an address such as {@code 0100007F:1F90}. The IP address consists of words in the CPU's byte order. */
    private static InetSocketAddress parseAddress(String text) throws IOException {
        int colon = text.indexOf(':');
        ByteBuffer ip = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int end = DIGITS_PER_WORD; end <= colon; end += DIGITS_PER_WORD) {
            ip.putInt(Integer.parseUnsignedInt(text, end - DIGITS_PER_WORD, end, HEX));
        }
        return new InetSocketAddress(
                InetAddress.getByAddress(ip.array()), Integer.parseInt(text, colon + 1, text.length(), HEX));
    }
}
