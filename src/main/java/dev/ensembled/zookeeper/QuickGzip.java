package dev.ensembled.zookeeper;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * A gzip stream that favors speed, because it runs while an ensemble is down. Incompressible data is the slowest to
 * compress, so after a write that did not shrink by half, the next writes are stored uncompressed. The same writes
 * always yield the same bytes. Writes should be large.
 */
final class QuickGzip extends GZIPOutputStream {
    /** How many bytes are stored uncompressed before compression is tried again. */
    private static final int PAUSE = 2 * 1024 * 1024;

    private long toStore;

    QuickGzip(OutputStream out, int buffer) throws IOException {
        super(out, buffer, true);
        def.setLevel(Deflater.BEST_SPEED);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        // Without a flush, a new compression level would take effect only after these bytes.
        flush();
        long before = def.getBytesWritten();
        super.write(bytes, offset, length);
        flush();
        if (toStore > 0) {
            toStore -= length;
        } else if (def.getBytesWritten() - before > length / 2) {
            toStore = PAUSE;
        }
        def.setLevel(toStore > 0 ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
    }
}
