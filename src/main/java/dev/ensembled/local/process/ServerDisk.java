package dev.ensembled.local.process;

import dev.ensembled.backup.Snapshot;
import dev.ensembled.local.file.DurableFile;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The persistent files of one server: its database, and the last membership that it saw. A server may start if it has
 * its own database and a membership that lists it. Any other server needs a start permit first (docs/invariants.md,
 * rule 10). A database that is replaced is moved to {@code aside}, which keeps the most recent one.
 */
public record ServerDisk(ServerDirectory files, EnsembleId ensemble, int id) {
    static final String DATABASE = "version-2";
    private static final String ACCEPTED_EPOCH = "acceptedEpoch";
    /** The marker file of a restored database. It contains the epoch that the restore assigned. */
    private static final String RESTORE_MARKER = "filled";

    private static final String DYNAMIC = "zoo.cfg.dynamic";

    /**
     * The result of inspecting the disk.
     *
     * @param reason a human-readable explanation; empty if the disk is fine
     */
    record DiskState(Disk disk, String reason) {
        private static final DiskState FINE = new DiskState(Disk.FINE, "");
    }

    DiskState state() throws IOException {
        Optional<String> foreign = belongsToAnother();
        if (foreign.isPresent()) {
            return new DiskState(Disk.FOREIGN, foreign.get());
        }
        if (hasData()) {
            return isListed()
                    ? zeroFilledLog()
                            .map(log -> new DiskState(
                                    Disk.CORRUPT,
                                    "the newest transaction log, " + log.getFileName() + ", contains only zeros"))
                            .orElse(DiskState.FINE)
                    : new DiskState(
                            Disk.BLANK,
                            "the last membership in " + files.zooCfg().getParent()
                                    + " does not contain this server: it was removed from the ensemble");
        }
        return isBootstrapping()
                ? DiskState.FINE
                : new DiskState(Disk.BLANK, "no database in " + files.data() + " and " + files.datalog());
    }

    /**
     * Moves the newest transaction log out of the database if it contains only zeros and this is the ensemble's only
     * server. This is safe: the file holds no transactions, and there is no other server whose writes could be
     * overruled.
     */
    void moveZeroFilledLogAsideIfAlone() throws IOException {
        Optional<Path> log =
                belongsToAnother().isEmpty() && hasData() && isAlone() ? zeroFilledLog() : Optional.empty();
        if (log.isPresent()) {
            Files.move(log.get(), files.datalog().resolve(log.get().getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private boolean isAlone() throws IOException {
        return isListed()
                && Files.readAllLines(membership(), StandardCharsets.ISO_8859_1).stream()
                                .filter(line -> line.startsWith("server."))
                                .count()
                        == 1;
    }

    /**
     * Returns the newest transaction log if it contains only zeros. An empty file is ignored, since ZooKeeper deletes
     * it itself.
     */
    private Optional<Path> zeroFilledLog() throws IOException {
        Optional<Path> newest;
        try (Stream<Path> entries = Files.list(files.datalog().resolve(DATABASE))) {
            newest = entries.filter(file -> file.getFileName().toString().matches("log\\.[0-9a-f]{1,16}"))
                    .max(Comparator.comparing(
                            file -> new BigInteger(file.getFileName().toString().substring("log.".length()), 16)));
        }
        if (newest.isEmpty() || !Files.isReadable(newest.get()) || Files.size(newest.get()) == 0) {
            return Optional.empty();
        }
        try (InputStream content = Files.newInputStream(newest.get())) {
            byte[] block = new byte[1 << 16];
            byte[] zeros = new byte[block.length];
            for (int read = content.read(block); read >= 0; read = content.read(block)) {
                if (!Arrays.equals(block, 0, read, zeros, 0, read)) {
                    return Optional.empty();
                }
            }
        }
        return newest;
    }

    /** Whether the directories contain anything that may be data. */
    boolean isNotEmpty() throws IOException {
        return hasEntries(files.data()) || hasEntries(files.datalog());
    }

    /** Whether this server is still a learner, which no committed membership has listed yet. */
    boolean isLearner() throws IOException {
        Optional<Path> newest = newestMembership();
        return newest.isEmpty() || newest.get().getFileName().toString().equals(DYNAMIC) || !lists(newest.get());
    }

    /** The file from which ZooKeeper reads the membership. */
    public Path membership() throws IOException {
        return newestMembership().orElse(seed());
    }

    /** Prepares the disk for a start with an empty database and this membership. */
    void prepareBootstrap(List<String> lines) throws IOException {
        moveAside();
        writeIdentity();
        seed(lines);
        // With separate log and snapshot directories, ZooKeeper looks for this file in the log directory.
        Files.writeString(files.datalog().resolve("initialize"), "");
    }

    /** Prepares the disk for a start without a database, as a learner in this membership. */
    void prepareJoin(List<String> lines) throws IOException {
        moveAside();
        writeIdentity();
        seed(lines);
    }

    /**
     * Whether the database belongs to the server with the same id in another ensemble, given as {@code NAMESPACE/NAME}.
     */
    public boolean hasDataOf(String other) throws IOException {
        return hasData()
                && read(files.identity()).equals(Optional.of(other))
                && read(files.myid()).equals(Optional.of(Integer.toString(id)));
    }

    /** Prepares the disk for a start with the database of another ensemble, and this membership. */
    void prepareRestored(List<String> lines) throws IOException {
        files.makeDirectories();
        seed(lines);
        // Written last: once the data belongs to this ensemble, the server starts with whatever membership it finds.
        writeIdentity();
    }

    /**
     * Moves the database aside and installs a snapshot, with which the server can start without a permit. Safe to
     * interrupt and retry at any point.
     *
     * @param epoch the epoch with which the server starts
     */
    public void fill(List<String> lines, long epoch, Snapshot snapshot) throws IOException {
        files.makeDirectories();
        Path database = files.data().resolve(DATABASE);
        Path next = files.data().resolve(DATABASE + ".new");
        ServerDirectory.delete(next);
        Optional<String> restoredEpoch = read(database.resolve(RESTORE_MARKER));
        if (restoredEpoch.isPresent() && restoredEpoch.equals(read(database.resolve(ACCEPTED_EPOCH)))) {
            // An earlier attempt installed this database, and no election has used it. It must not overwrite the
            // original in aside.
            Files.move(database, next, StandardCopyOption.ATOMIC_MOVE);
            ServerDirectory.delete(next);
        }
        Files.createDirectories(next);
        receive(snapshot, next.resolve("snapshot." + snapshot.zxid() + ".gz"));
        for (String file : List.of("currentEpoch", ACCEPTED_EPOCH, RESTORE_MARKER)) {
            write(next.resolve(file), Long.toString(epoch));
        }
        moveAside();
        writeIdentity();
        seed(lines);
        Files.createDirectories(files.datalog().resolve(DATABASE));
        Files.move(next, database, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void receive(Snapshot snapshot, Path file) throws IOException {
        try (InputStream content = snapshot.open()) {
            long received = Files.copy(content, file);
            if (received != snapshot.bytes()) {
                throw new IOException(
                        "only " + received + " of " + snapshot.bytes() + " bytes of the backup have been received");
            }
        }
        DurableFile.sync(file);
    }

    /** Records the ensemble and the server to which the directory belongs. */
    void writeIdentity() throws IOException {
        files.makeDirectories();
        write(files.identity(), ensemble.toString());
        write(files.myid(), Integer.toString(id));
    }

    /** Replaces all memberships with this one. */
    void seed(List<String> lines) throws IOException {
        for (Path old : memberships()) {
            Files.delete(old);
        }
        write(seed(), String.join("\n", lines));
    }

    /** Describes the other owner of the data; empty if the data belongs to this server or has no owner. */
    public Optional<String> belongsToAnother() throws IOException {
        Optional<String> owner = read(files.myid());
        if (owner.isPresent() && !owner.get().equals(Integer.toString(id))) {
            return Optional.of("the data in " + files.data() + " belongs to server '" + owner.get() + "' (its myid)");
        }
        return read(files.identity())
                .filter(other -> !other.equals(ensemble.toString()))
                .map(other -> "the data in " + files.data() + " belongs to the ensemble " + other);
    }

    /**
     * Whether there is a database. Checks both the snapshots and the log directory, since either may be lost on its
     * own.
     */
    boolean hasData() throws IOException {
        Path snapshots = files.data().resolve(DATABASE);
        if (!Files.isDirectory(snapshots) || !Files.isDirectory(files.datalog().resolve(DATABASE))) {
            return false;
        }
        try (DirectoryStream<Path> snapshotFiles = Files.newDirectoryStream(snapshots, "snapshot.*")) {
            return snapshotFiles.iterator().hasNext();
        }
    }

    /** Whether the server has yet to start with an empty database; ZooKeeper deletes the file when it has done so. */
    private boolean isBootstrapping() throws IOException {
        return Files.exists(files.datalog().resolve("initialize")) && isListed();
    }

    private boolean isListed() throws IOException {
        Optional<Path> newest = newestMembership();
        return newest.isPresent() && lists(newest.get());
    }

    private boolean lists(Path membership) throws IOException {
        try (Stream<String> lines = Files.lines(membership, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.startsWith("server." + id + "="));
        }
    }

    private Path seed() {
        return files.zooCfg().resolveSibling(DYNAMIC);
    }

    /** ZooKeeper keeps each committed membership in a file whose suffix is the config version in hexadecimal. */
    private Optional<Path> newestMembership() throws IOException {
        return memberships().stream().max(Comparator.comparing(ServerDisk::version));
    }

    private List<Path> memberships() throws IOException {
        Path conf = files.zooCfg().getParent();
        if (!Files.isDirectory(conf)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(conf)) {
            return entries.filter(
                            file -> file.getFileName().toString().matches("zoo\\.cfg\\.dynamic(\\.[0-9a-f]{1,16})?"))
                    .toList();
        }
    }

    private static BigInteger version(Path file) {
        String suffix = file.getFileName().toString().substring(DYNAMIC.length());
        return suffix.isEmpty() ? BigInteger.valueOf(-1) : new BigInteger(suffix.substring(1), 16);
    }

    /** Moves the database aside. Only the latest one is kept, and an empty database never replaces one with data. */
    private void moveAside() throws IOException {
        for (Path directory : List.of(files.data(), files.datalog())) {
            Files.deleteIfExists(directory.resolve("initialize"));
            Path database = directory.resolve(DATABASE);
            if (hasEntries(database)) {
                Path aside = directory.resolve("aside").resolve(DATABASE);
                ServerDirectory.delete(aside);
                Files.createDirectories(aside.getParent());
                Files.move(database, aside, StandardCopyOption.ATOMIC_MOVE);
            } else {
                ServerDirectory.delete(database);
            }
        }
    }

    private static boolean hasEntries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isPresent();
        }
    }

    private static Optional<String> read(Path file) throws IOException {
        return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    }

    /** Writes a file atomically, so that a file that exists is complete. */
    private static void write(Path file, String text) throws IOException {
        DurableFile.replace(file, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
