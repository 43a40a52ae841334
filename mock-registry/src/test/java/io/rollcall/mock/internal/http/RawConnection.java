package io.rollcall.mock.internal.http;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A socket on which a test can send arbitrary bytes to the registry. */
public final class RawConnection implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;

    private RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
    }

    public static RawConnection to(int port) throws IOException {
        return withReceiveBuffer(port, 1 << 16);
    }

    /** @param buffer the approximate size of the socket's receive buffer */
    static RawConnection withReceiveBuffer(int port, int buffer) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(buffer);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        socket.setSoTimeout(60_000);
        return new RawConnection(socket);
    }

    Socket socket() {
        return socket;
    }

    public InputStream in() {
        return in;
    }

    public RawConnection send(String text) throws IOException {
        return send(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    RawConnection send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Returns whether the registry closes the connection before the given number of bytes is sent. */
    boolean isClosedWithin(int bytes) {
        byte[] piece = new byte[16 * 1024];
        Arrays.fill(piece, (byte) 'x');
        try {
            for (int sentBytes = 0; sentBytes < bytes; sentBytes += piece.length) {
                send(piece);
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns the next response line without its line break, or an empty string at the end of the stream. */
    String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
            line.append((char) c);
        }
        return line.toString().stripTrailing();
    }

    /** Reads a response with a Content-Length. */
    public void skipResponse() throws IOException {
        int length = 0;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            if (line.startsWith("Content-Length: ")) {
                length = Integer.parseInt(line.substring("Content-Length: ".length()));
            }
        }
        in.skipNBytes(length);
    }

    /** Reads until the registry closes or resets the connection. */
    String readRemaining() throws IOException {
        StringBuilder rest = new StringBuilder();
        try {
            for (int c = in.read(); c >= 0; c = in.read()) {
                rest.append((char) c);
            }
        } catch (SocketException e) {
            return rest.toString();
        }
        return rest.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
