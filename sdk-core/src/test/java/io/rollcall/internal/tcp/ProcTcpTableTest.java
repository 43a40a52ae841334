package io.rollcall.internal.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.internal.tcp.TcpTable.Endpoints;
import io.rollcall.internal.tcp.TcpTable.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcTcpTableTest {
    private static final String HEADER =
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";
    private static final Endpoints IPV4 = endpoints("10.0.0.1", "10.0.0.2");

    @TempDir
    private Path directory;

    @Test
    void readsRetransmissionsAndProbesOfAllAddressFamilies() throws IOException {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN);
        Files.writeString(directory.resolve("tcp"), HEADER + """
                   0: 0100000A:C350 0200000A:1F90 01 0000004E:00000000 01:00000140 0000000B  1000        0 283 2 0 0
                   1: 0100000A:C350 0900000A:1F90 06 00000000:00000000 03:000009BA 00000000     0        0 0 3 0
                """);
        Files.writeString(directory.resolve("tcp6"), HEADER.replace("rem_", "remote_") + """
                   0: 0000000000000000FFFF00000100000A:C350 0000000000000000FFFF00000300000A:1F90 \
                01 00001000:00000000 04:00000140 00000000  1000       12 284 2 0 0
                10000: 000000FD000000000000000001000000:C350 000000FD000000000000000002000000:1F90 \
                01 00000000:00000000 02:00000140 00000000 4294967294        0 285 2 0 0
                """);
        Endpoints mapped = endpoints("10.0.0.1", "10.0.0.3");
        Endpoints ipv6 = endpoints("fd00::1", "fd00::2");

        assertThat(read(IPV4, mapped, ipv6, endpoints("10.0.0.1", "10.0.0.4")))
                .isEqualTo(Map.of(IPV4, new Row(78, 11), mapped, new Row(4_096, 12), ipv6, new Row(0, 0)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "sl local remote retransmissions\n",
                HEADER + "0: something else\n",
                HEADER + "0: 0100000X:C350 0200000A:1F90 01 0:0 01:0 0 1000 0 283\n"
            })
    void rejectsUnknownFormat(String content) throws IOException {
        Files.writeString(directory.resolve("tcp"), content);

        assertThatIOException().isThrownBy(() -> read(IPV4)).withMessageContaining("unknown");
    }

    @Test
    void failsWithoutFiles() {
        assertThatIOException().isThrownBy(() -> read(IPV4));
    }

    private Map<Endpoints, Row> read(Endpoints... connections) throws IOException {
        return new ProcTcpTable(directory.toString()).read(Set.of(connections)).rows();
    }

    private static Endpoints endpoints(String local, String remote) {
        return new Endpoints(new InetSocketAddress(local, 50_000), new InetSocketAddress(remote, 8080));
    }
}
