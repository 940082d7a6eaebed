package dev.ensembled.e2e.harness;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Starts a TLS handshake to read a server's certificate. Accepts any certificate. */
public final class Handshake extends X509ExtendedTrustManager {
    private static final int TIMEOUT_MILLIS = 5_000;

    private final AtomicReference<X509Certificate> presented = new AtomicReference<>();

    private Handshake() {}

    /** Returns the certificate that a server presents; empty if the port does not speak TLS. */
    public static Optional<X509Certificate> certificate(String address, int port) {
        Handshake handshake = new Handshake();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {handshake}, null);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(address, port)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.startHandshake();
            }
        } catch (IOException e) {
            // The server rejects a client without a certificate, but only after presenting its own
            return Optional.ofNullable(handshake.presented.get());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return Optional.ofNullable(handshake.presented.get());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
        presented.set(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
        presented.set(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {
        presented.set(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
