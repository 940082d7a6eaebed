package dev.ensembled.kubernetes.data;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** The content of a file in a pod. A connection that ends looks like the end of the file, so its size must be known. */
final class PodFile extends InputStream {
    private final DataPod pod;
    private final PodProcess process;
    private long left;

    PodFile(DataPod pod, String path, long bytes) throws IOException {
        // The end of the output can be lost when a process exits before all of it is forwarded (kubernetes#60140).
        // This one waits for its input, which ends when the stream is closed.
        this.process = pod.run("/bin/bash", "-c", "cat -- \"$0\" && read -r", path);
        this.pod = pod;
        this.left = bytes;
    }

    @Override
    public int read(byte[] block, int offset, int length) throws IOException {
        if (left == 0 || length == 0) {
            return left == 0 ? -1 : 0;
        }
        try {
            int read = process.read(block, offset, (int) Math.min(length, left));
            if (read < 0) {
                throw new EOFException("the connection to the pod ended " + left + " bytes before the end of the file");
            }
            left -= read;
            return read;
        } catch (IOException e) {
            throw pod.explain(e);
        }
    }

    @Override
    public int read() throws IOException {
        byte[] single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(single[0]);
    }

    @Override
    public void close() {
        process.close();
    }
}
