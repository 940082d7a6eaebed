package dev.ensembled.common.certificate;

/**
 * A certificate or private key is unusable. The message is phrased to follow the file's name, and never quotes its
 * content.
 */
public final class UnusableCertificateException extends Exception {
    private static final long serialVersionUID = 1;

    public UnusableCertificateException(String problem, Throwable cause) {
        super(problem, cause);
    }

    public UnusableCertificateException(String problem) {
        super(problem);
    }
}
