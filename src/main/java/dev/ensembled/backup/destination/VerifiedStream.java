package dev.ensembled.backup.destination;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A stream of known size that computes the SHA-256 of its content. On a mismatch it throws instead of returning the
 * last bytes, so no reader can mistake the content for complete.
 */
public final class VerifiedStream extends InputStream {
    private final InputStream in;
    private final long size;
    private final String expected;
    private final MessageDigest digest = sha256();
    private long count;
    private String sha256;

    /**
     * Creates a stream.
     *
     * @param expected the expected checksum; null if it is not known yet
     */
    public VerifiedStream(InputStream in, long size, String expected) {
        this.in = in;
        this.size = size;
        this.expected = expected;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has it", e);
        }
    }

    /** Returns the content's checksum; null until the whole content has been read. */
    String checksum() {
        return sha256;
    }

    @Override
    public int read() throws IOException {
        byte[] single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length == 0 || sha256 != null) {
            return length == 0 ? 0 : -1;
        }
        int read = in.read(buffer, offset, (int) Math.min(length, size - count));
        if (read < 0) {
            throw new IOException("the content ends after " + count + " of " + size + " bytes");
        }
        digest.update(buffer, offset, read);
        count += read;
        if (count == size) {
            finish();
        }
        return read;
    }

    private void finish() throws IOException {
        String found = HexFormat.of().formatHex(digest.digest());
        if (in.read() >= 0) {
            throw new IOException("the content has more than " + size + " bytes");
        }
        if (expected != null && !expected.equals(found)) {
            throw new IOException("the content is damaged: its SHA-256 is " + found + " instead of " + expected);
        }
        sha256 = found;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
