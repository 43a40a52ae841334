package io.rollcall.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Locale;

/** The server's side of an HTTP/1.1 connection, for small requests. Used by one thread. */
final class Http1Side implements EndingServer.ServerSide {
    private final InputStream in;
    private final OutputStream out;

    Http1Side(Socket socket) throws IOException {
        in = new BufferedInputStream(socket.getInputStream());
        out = socket.getOutputStream();
    }

    @Override
    public boolean awaitRequest() throws IOException {
        in.mark(1);
        boolean hasRequest = in.read() >= 0;
        in.reset();
        return hasRequest;
    }

    @Override
    public void readRequest() throws IOException {
        int length = 0;
        boolean chunked = false;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String header = line.toLowerCase(Locale.ROOT);
            if (header.startsWith("content-length:")) {
                length = Integer.parseInt(
                        header.substring("content-length:".length()).strip());
            }
            chunked |= header.equals("transfer-encoding: chunked");
        }
        in.skipNBytes(length);
        while (chunked) {
            int size = Integer.parseInt(readLine(), 16);
            in.skipNBytes(size);
            readLine();
            chunked = size > 0;
        }
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new IOException("The request is cut off.");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    @Override
    public void respond(int status, boolean last) throws IOException {
        String head = "HTTP/1.1 " + status + " Status\r\nContent-Length: 0\r\n" + (last ? "Connection: close\r\n" : "");
        out.write((head + "\r\n").getBytes(ISO_8859_1));
    }

    /** Does nothing, because HTTP/1.1 has no equivalent of GOAWAY. */
    @Override
    public void sendGoAway() {}
}
