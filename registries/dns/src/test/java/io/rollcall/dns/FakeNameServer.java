package io.rollcall.dns;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A single-threaded UDP name server stub that produces faults on demand. */
final class FakeNameServer implements AutoCloseable {
    private static final int MAX_DATAGRAM = 4_096;

    /** Returns the bytes of a response, or null to send no response. */
    interface Script {
        byte @Nullable [] respond(Message query) throws IOException;
    }

    private final DatagramSocket socket;
    private final Script script;

    private FakeNameServer(DatagramSocket socket, Script script) {
        this.socket = socket;
        this.script = script;
    }

    static FakeNameServer start(Script script) throws IOException {
        FakeNameServer server = new FakeNameServer(new DatagramSocket(0, InetAddress.getLoopbackAddress()), script);
        Thread thread = new Thread(server::run, "fake name server");
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    private void run() {
        DatagramPacket packet = new DatagramPacket(new byte[MAX_DATAGRAM], MAX_DATAGRAM);
        while (!socket.isClosed()) {
            try {
                socket.receive(packet);
                byte[] response = script.respond(new Message(Arrays.copyOf(packet.getData(), packet.getLength())));
                if (response != null) {
                    socket.send(new DatagramPacket(response, response.length, packet.getSocketAddress()));
                }
                packet.setLength(MAX_DATAGRAM);
            } catch (IOException e) {
                // The socket was closed.
            }
        }
    }

    URI uri(String options) {
        return URI.create("dns://127.0.0.1:" + socket.getLocalPort() + "?" + options);
    }

    static String nameOf(Message query) {
        return query.getQuestion().getName().toString();
    }

    /** Responds to an A query with {@code address}, and to other queries with no records. */
    static byte[] address(Message query, String address) throws IOException {
        InetAddress ipAddress = InetAddress.getByName(address);
        return query.getQuestion().getType() == Type.A
                ? response(query, 0, name -> new ARecord(name, DClass.IN, 1, ipAddress))
                : response(query, 0, name -> null);
    }

    static byte[] failure(Message query, int code) {
        return response(query, code, name -> null);
    }

    /** Responds with only the name of another server. Without {@code flags}, that is a referral. */
    static byte[] nameServerOnly(Message query, int... flags) throws IOException {
        Message response = new Message(failure(query, 0));
        Arrays.stream(flags).forEach(response.getHeader()::setFlag);
        Name zone = Name.fromString("shop.test.");
        response.addRecord(new NSRecord(zone, DClass.IN, 1, Name.fromString("ns", zone)), Section.AUTHORITY);
        return response.toWire();
    }

    /** Responds with a CNAME that points to a longer name. */
    static byte[] nextAlias(Message query) throws IOException {
        Name alias = Name.concatenate(Name.fromString("a"), query.getQuestion().getName());
        return response(query, 0, name -> new CNAMERecord(name, DClass.IN, 1, alias));
    }

    /** Responds with two conflicting CNAME records. */
    static byte[] twoAliases(Message query) throws IOException {
        Name name = query.getQuestion().getName();
        return response(
                query,
                0,
                List.of(
                        new CNAMERecord(name, DClass.IN, 1, Name.fromString("a.")),
                        new CNAMERecord(name, DClass.IN, 1, Name.fromString("b."))));
    }

    /** Responds to an SRV query with {@code count} targets, and ignores other queries. */
    static byte @Nullable [] targets(Message query, int count) throws IOException {
        Name name = query.getQuestion().getName();
        List<Record> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(new SRVRecord(name, DClass.IN, 1, 0, 0, 80, Name.fromString(Integer.toString(i, 36) + ".")));
        }
        return query.getQuestion().getType() == Type.SRV ? response(query, 0, records) : null;
    }

    private static byte[] response(Message query, int code, Function<Name, @Nullable Record> record) {
        Record answerRecord = record.apply(query.getQuestion().getName());
        return response(query, code, answerRecord == null ? List.of() : List.of(answerRecord));
    }

    private static byte[] response(Message query, int code, List<Record> records) {
        Message response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setRcode(code);
        response.addRecord(query.getQuestion(), Section.QUESTION);
        records.forEach(record -> response.addRecord(record, Section.ANSWER));
        return response.toWire();
    }

    @Override
    public void close() {
        socket.close();
    }
}
