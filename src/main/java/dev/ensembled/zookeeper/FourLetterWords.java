package dev.ensembled.zookeeper;

import dev.ensembled.reconciler.observed.Member.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Sends a four-letter word to a server and reads the response line by line. The server closes the connection after its
 * response, so each command needs a new connection.
 *
 * <p>A response may be long: {@code mntr} has metrics for every top-level znode that was used since the server started,
 * and {@code cons} has a line for each session. The caller therefore selects the lines that it needs, and only those
 * are kept in memory. This class is stateless and thread-safe.
 */
final class FourLetterWords {
    private static final int CONNECT_MILLIS = 1_000;
    private static final int MAX_KEPT = 64 * 1024;
    private static final int MAX_RESPONSE = 64 * 1024 * 1024;

    private FourLetterWords() {}

    /** Returns the server's whole response. Use this only for commands with a short response. */
    static String ask(HostPort server, String word, Duration timeout) throws IOException {
        return ask(server, word, timeout, line -> true);
    }

    /**
     * Returns the needed lines of the server's response. An unterminated last line is always included, because the
     * response may have been truncated there.
     */
    static String ask(HostPort server, String word, Duration timeout, Predicate<String> needed) throws IOException {
        StringBuilder kept = new StringBuilder();
        read(server, word, timeout, line -> {
            if (!line.endsWith("\n") || needed.test(line)) {
                kept.append(line);
                checkSize(kept.length(), MAX_KEPT);
            }
        });
        return kept.toString();
    }

    /** Receives each line of a response, including its line terminator. */
    interface LineConsumer {
        void accept(String line) throws IOException;
    }

    /**
     * Sends a command and streams the response.
     *
     * @param timeout the timeout for the whole command, of which connecting may take at most one second
     * @throws java.net.ConnectException if nothing listens at the address
     * @throws SocketTimeoutException if the timeout expires
     * @throws IOException if the connection breaks, or the response is too long to be valid
     */
    static void read(HostPort server, String word, Duration timeout, LineConsumer lines) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException(server.host());
        }
        try (Socket socket = new Socket()) {
            socket.connect(address, Math.min(CONNECT_MILLIS, millisUntil(deadline)));
            socket.setTcpNoDelay(true);
            if (server.tls().isEmpty()) {
                read(socket, word, deadline, lines);
                return;
            }
            socket.setSoTimeout(millisUntil(deadline));
            try (Socket encrypted = TlsConnections.over(socket, server)) {
                read(encrypted, word, deadline, lines);
            }
        }
    }

    private static void read(Socket socket, String word, long deadline, LineConsumer lines) throws IOException {
        socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
        InputStream in = socket.getInputStream();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        int total = 0;
        while (true) {
            // Set before each read, so that a server that sends slowly cannot extend the deadline.
            socket.setSoTimeout(millisUntil(deadline));
            int read = in.read(buffer);
            if (read < 0) {
                break;
            }
            total += read;
            checkSize(total, MAX_RESPONSE);
            int start = 0;
            for (int i = 0; i < read; i++) {
                if (buffer[i] == '\n') {
                    line.write(buffer, start, i + 1 - start);
                    lines.accept(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                    start = i + 1;
                }
            }
            line.write(buffer, start, read - start);
            checkSize(line.size(), MAX_KEPT);
        }
        if (line.size() > 0) {
            lines.accept(line.toString(StandardCharsets.UTF_8));
        }
    }

    private static void checkSize(int bytes, int max) throws IOException {
        if (bytes > max) {
            throw new IOException("response exceeds " + max + " bytes");
        }
    }

    private static int millisUntil(long deadline) throws SocketTimeoutException {
        long millis = (deadline - System.nanoTime()) / 1_000_000;
        if (millis <= 0) {
            throw new SocketTimeoutException("deadline exceeded");
        }
        return (int) millis;
    }
}
