package io.rollcall.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * The server side of an HTTP/2 connection (RFC 9113), for small sequential requests. Does not decode headers. Not
 * thread-safe.
 */
final class Http2Side implements EndingServer.ServerSide {
    private static final int PREFACE_LENGTH = 24;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GO_AWAY = 7;
    /** A flag of DATA and HEADERS frames. */
    private static final int END_STREAM = 1;
    /** A flag of SETTINGS and PING frames. */
    private static final int ACK = 1;
    /** A flag of HEADERS frames. */
    private static final int END_HEADERS = 4;

    private final DataInputStream in;
    private final OutputStream out;
    private boolean prefaceRead;
    private int stream;
    private int lastReadStream;
    private boolean complete;

    Http2Side(Socket socket) throws IOException {
        in = new DataInputStream(socket.getInputStream());
        out = socket.getOutputStream();
    }

    @Override
    public boolean awaitRequest() throws IOException {
        try {
            if (!prefaceRead) {
                in.skipNBytes(PREFACE_LENGTH);
                write(SETTINGS, 0, 0, new byte[0]);
                prefaceRead = true;
            }
            int previousStream = stream;
            while (stream == previousStream) {
                readFrame();
            }
            return true;
        } catch (EOFException e) {
            return false;
        }
    }

    @Override
    public void readRequest() throws IOException {
        while (!complete) {
            readFrame();
        }
        lastReadStream = stream;
    }

    private void readFrame() throws IOException {
        int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int id = in.readInt();
        byte[] payload = in.readNBytes(length);
        switch (type) {
            case HEADERS -> {
                stream = id;
                complete = (flags & END_STREAM) != 0;
            }
            case DATA -> complete |= (flags & END_STREAM) != 0;
            case SETTINGS, PING -> {
                if ((flags & ACK) == 0) {
                    write(type, ACK, 0, type == PING ? payload : new byte[0]);
                }
            }
            default -> {}
        }
    }

    @Override
    public void respond(int status, boolean last) throws IOException {
        if (last) {
            sendGoAway();
        }
        // Name 8 of HPACK's static table is :status; the value is a literal that is not indexed.
        byte[] headers = ("\b\3" + status).getBytes(US_ASCII);
        write(HEADERS, END_HEADERS | END_STREAM, stream, headers);
    }

    @Override
    public void sendGoAway() throws IOException {
        write(GO_AWAY, 0, 0, ByteBuffer.allocate(8).putInt(lastReadStream).array());
    }

    private void write(int type, int flags, int id, byte[] payload) throws IOException {
        out.write(ByteBuffer.allocate(9 + payload.length)
                .put((byte) 0)
                .putShort((short) payload.length)
                .put((byte) type)
                .put((byte) flags)
                .putInt(id)
                .put(payload)
                .array());
    }
}
