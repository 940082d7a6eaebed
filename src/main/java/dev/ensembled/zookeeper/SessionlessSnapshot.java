package dev.ensembled.zookeeper;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.GZIPInputStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.persistence.FileHeader;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;

/**
 * A compressed snapshot without its sessions and their ephemeral znodes. A server that starts from it answers every earlier client with "session
 * expired" (docs/invariants.md, rule 15). The optional sections at the end are left out too, so that any server can read it.
 *
 * <p>It is rewritten while it is read, one znode at a time, so the memory does not depend on its size. The same file always yields the same bytes.
 * The last of them are returned only after the whole file has passed its checks. Confined to one thread.
 */
public final class SessionlessSnapshot extends InputStream {
    private static final int BUFFER = 64 * 1024;

    /** A checksum and the string "/" follow each section of the file. */
    private static final int SEAL = Long.BYTES + Integer.BYTES + 1;

    /** A zxid, the version of the digest, and the digest of all znodes at that zxid. */
    private static final int DIGEST = Long.BYTES + Integer.BYTES + Long.BYTES;

    private final InputStream file;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    /** Sessions of servers with an id above 127. Other negative owners mark containers and TTL znodes. */
    private final Set<Long> negativeSessions = new HashSet<>();

    private InputStream ready = InputStream.nullInputStream();
    private Part next = this::head;
    private BufferedInputStream plain;
    private CheckedInputStream source;
    private CheckedOutputStream target;
    private InputArchive in;
    private OutputArchive out;

    /** Rewrites a part of the file, and returns the next one; null after the last. */
    private interface Part {
        Part rewrite() throws IOException;
    }

    /**
     * Creates a stream.
     *
     * @param file is closed with this object
     */
    public SessionlessSnapshot(InputStream file) {
        this.file = file;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        while (ready.available() == 0 && next != null) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while reading the backup");
            }
            next = next.rewrite();
            if (written.size() > 0) {
                ready = new ByteArrayInputStream(written.toByteArray());
                written.reset();
            }
        }
        return length == 0 ? 0 : ready.read(buffer, offset, length);
    }

    private Part head() throws IOException {
        plain = new BufferedInputStream(new GZIPInputStream(file, BUFFER), BUFFER);
        source = new CheckedInputStream(plain, new Adler32());
        in = new BinaryInputArchive(new DataInputStream(source), SnapshotZnodes.LARGEST, SnapshotZnodes.LARGEST);
        target = new CheckedOutputStream(
                new BufferedOutputStream(new QuickGzip(written, BUFFER), BUFFER), new Adler32());
        out = BinaryOutputArchive.getArchive(target);

        FileHeader header = new FileHeader();
        header.deserialize(in, "fileheader");
        if (header.getMagic() != FileSnap.SNAP_MAGIC) {
            throw new IOException("the backup is no snapshot of ZooKeeper");
        }
        header.serialize(out, "fileheader");
        for (int sessions = in.readInt("count"); sessions > 0; sessions--) {
            long session = in.readLong("id");
            in.readInt("timeout");
            if (session < 0) {
                negativeSessions.add(session);
            }
        }
        out.writeInt(0, "count");
        int lists = in.readInt("map");
        out.writeInt(lists, "map");
        return () -> acls(lists);
    }

    private Part acls(int left) throws IOException {
        if (left <= 0) {
            return this::znode;
        }
        out.writeLong(in.readLong("long"), "long");
        int entries = in.readInt("acls");
        out.writeInt(entries, "acls");
        for (int entry = 0; entry < entries; entry++) {
            ACL acl = new ACL();
            acl.deserialize(in, "acl");
            acl.serialize(out, "acl");
        }
        return () -> acls(left - 1);
    }

    /** A parent stays as it is: its stored cversion counts only the children that were created, so sequence numbers go on. */
    private Part znode() throws IOException {
        String path = in.readString("path");
        if (SnapshotZnodes.END.equals(path)) {
            out.writeString(path, "path");
            SnapStream.checkSealIntegrity(source, in);
            SnapStream.sealStream(target, out);
            return this::tail;
        }
        byte[] data = in.readBuffer("data");
        long acl = in.readLong("acl");
        StatPersisted stat = new StatPersisted();
        stat.deserialize(in, "statpersisted");
        boolean isEphemeral = stat.getEphemeralOwner() > 0 || negativeSessions.contains(stat.getEphemeralOwner());
        if (!isEphemeral) {
            out.writeString(path, "path");
            out.writeBuffer(data, "data");
            out.writeLong(acl, "acl");
            stat.serialize(out, "statpersisted");
        }
        return this::znode;
    }

    /**
     * Two sections may follow, which only their sizes tell apart: the digest, and since version 3.9 the last zxid. A server goes by its own
     * settings instead, and rejects a file with other sections than it expects. It accepts a file with none.
     */
    private Part tail() throws IOException {
        for (int section : new int[] {DIGEST, Long.BYTES}) {
            if (follows(section + SEAL)) {
                source.readNBytes(section);
                SnapStream.checkSealIntegrity(source, in);
            }
        }
        if (follows(1)) {
            throw new IOException(
                    "the snapshot ends with a section that this version of ensembled does not know: upgrade ensembled");
        }
        target.close();
        return null;
    }

    private boolean follows(int bytes) throws IOException {
        plain.mark(bytes);
        int found = plain.readNBytes(bytes).length;
        plain.reset();
        return found == bytes;
    }

    @Override
    public void close() throws IOException {
        next = () -> {
            throw new IOException("the snapshot is closed");
        };
        try (file) {
            if (target != null) {
                target.close();
                source.close();
            }
        }
    }
}
