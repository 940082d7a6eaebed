package dev.ensembled.local.process;

import dev.ensembled.reconciler.observed.Cause;
import dev.ensembled.reconciler.observed.Diagnosis;
import dev.ensembled.reconciler.observed.DiskReport;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Server;
import java.io.File;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * The slot of one server, in which at most one process runs at a time. A process that ends unexpectedly is started again
 * with the target that was applied last: immediately the first time, then after a delay that doubles up to half a minute,
 * and immediately again if it had run for a while. A server that may not start because of its disk state checks the disk
 * again each second, until its data is there or it has a start permit. Changes hold the slot's lock; {@link #state} never
 * waits for the lock.
 */
public final class ServerSlot {
    private static final Duration HEALTHY_RUN = Duration.ofSeconds(30);
    private static final Duration FIRST_DELAY = Duration.ofMillis(500);
    private static final Duration DISK_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_DOUBLINGS = 6;
    private static final long ENOUGH_BYTES = 1L << 30;

    private final int id;
    private final ServerDirectory files;
    private final StartCheck startCheck;
    private final Ports ports;
    private final Clock clock;
    private final ServerCommand command;
    private final BiConsumer<ServerSlot, String> onExit;

    private volatile SlotState state = SlotState.EMPTY;
    private ServerConfiguration target;
    private ServerProcess process;
    private int crashes;

    /**
     * A slot in which nothing runs yet.
     *
     * @param onExit called in a system thread with the UID of a process that ended unexpectedly
     */
    ServerSlot(
            ServerDisk disk, Ports ports, Clock clock, ServerCommand command, BiConsumer<ServerSlot, String> onExit) {
        this.id = disk.id();
        this.files = disk.files();
        this.startCheck = new StartCheck(disk, files.permit());
        this.ports = ports;
        this.clock = clock;
        this.command = command;
        this.onExit = onExit;
    }

    public SlotState state() {
        return state;
    }

    /** The settings with which its server is started; empty if no server should run. */
    public synchronized Optional<SortedMap<String, String>> settings() {
        return Optional.ofNullable(target).map(ServerConfiguration::allSettings);
    }

    public Ports ports() {
        return ports;
    }

    /** Returns why the server does not serve, if its log reveals that. */
    public Optional<Diagnosis> diagnosis(SlotState seen, Server server) {
        return new ServerTroubles(files, seen).diagnosis(server, clock.instant());
    }

    /** Returns the options of the server's JVM as far as they set its heap. Only an outdated process is asked, which is slow. */
    public synchronized String jvmOptions(SlotState seen) {
        return seen.record()
                .map(process -> target != null && target.revision().equals(process.revision())
                        ? "-Xmx" + target.heapBytes()
                        : process.commandLine())
                .orElse("");
    }

    /** Returns how full and how slow its disk is. A disk with room left is not full at any percentage, since it holds much else. */
    public DiskReport diskReport(SlotState seen) {
        File disk = files.dir().toFile();
        long free = disk.getUsableSpace();
        long total = disk.getTotalSpace();
        int percent = total > 0 && free < ENOUGH_BYTES ? (int) (100 - 100 * free / total) : 0;
        String log = new ServerTroubles(files, seen).logSince(clock.instant().minus(DiskReport.WINDOW));
        return new DiskReport(percent, 0, DiskReport.parse(log).slowFsyncMillis());
    }

    /**
     * Takes over the process that an earlier daemon started here, if it still runs.
     *
     * @param applied empty if the target is unknown: then the process continues, and is not started again when it ends
     */
    synchronized void adopt(Optional<ServerConfiguration> applied) throws IOException {
        target = applied.orElse(null);
        adopt();
    }

    private void adopt() throws IOException {
        Optional<ServerProcess> found = ServerProcess.runningIn(files, clock.instant());
        if (found.isPresent()) {
            runs(found.get(), startCheck.permit());
        }
    }

    /**
     * Keeps a process running in this slot from now on, started with this target. Returns whether a start was attempted now,
     * because no process had run after the slot was created or ended.
     */
    synchronized boolean keep(ServerConfiguration applied) throws IOException {
        target = applied;
        if (process != null || state.phase() != Phase.PENDING) {
            return false;
        }
        adopt();
        if (process == null) {
            start();
        }
        return true;
    }

    /**
     * Permits the server to start without its own data, and starts it if it waits; false if the UID is not its own. A server
     * that does not wait runs, or ended for another reason than its disk: then its next start keeps the delay, since a
     * permit does not repair what makes it exit.
     */
    synchronized boolean permit(String uid, StartPermit how, List<String> membership) throws IOException {
        if (target == null || !state.isOf(uid)) {
            return false;
        }
        if (state.disk() == Disk.FINE) {
            startCheck.markPermitted(how, membership);
            state = state.withPermit(how);
            return true;
        }
        kill();
        startCheck.permit(how, membership);
        crashes = 0;
        start();
        return true;
    }

    /** Kills the process with this UID and starts another one with the target; false if the UID is not the current one. */
    synchronized boolean restart(String uid) throws IOException {
        if (target == null || !state.isOf(uid)) {
            return false;
        }
        kill();
        startCheck.forget();
        state = SlotState.EMPTY;
        crashes = 0;
        start();
        return true;
    }

    /** Kills the process without waiting for its end, and starts no other one; {@link #end} waits for it. */
    synchronized void signalKill() {
        target = null;
        if (process != null) {
            process.handle().destroyForcibly();
        }
    }

    /** Kills the process and starts no other one until {@link #keep}. */
    synchronized void end() throws IOException {
        target = null;
        kill();
        state = SlotState.EMPTY;
    }

    /** Like {@code end}, for a slot that is removed: a later server in it needs a new start permit. */
    synchronized void scaleDown() throws IOException {
        end();
        startCheck.forget();
    }

    /** Records that the process with this UID has ended; false if this is already known. */
    synchronized boolean exited(String uid) throws IOException {
        if (process == null || !state.isOf(uid)) {
            return false;
        }
        ProcessRecord record = state.record().orElseThrow();
        process = null;
        crashes = record.created().plus(HEALTHY_RUN).isBefore(clock.instant()) ? 1 : crashes + 1;
        ServerExit exit = ServerExit.of(files, crashes > 2);
        stopped(record, exit.reason(), exit.message(), exit.disk());
        return true;
    }

    /** The time to wait before {@link #startIfDown}; empty if a process runs, or none should run. */
    synchronized Optional<Duration> due() {
        boolean none = target == null || process != null;
        return none ? Optional.empty() : Optional.of(state.waits() ? DISK_CHECK_INTERVAL : delay());
    }

    /** Starts a process if none runs and one should run; returns whether the state of the slot has changed. */
    synchronized boolean startIfDown() throws IOException {
        SlotState before = state;
        if (target != null && process == null) {
            start();
        }
        return !state.equals(before);
    }

    private Duration delay() {
        return crashes <= 1 ? Duration.ZERO : FIRST_DELAY.multipliedBy(1L << Math.min(crashes - 2, MAX_DOUBLINGS));
    }

    private void start() throws IOException {
        ProcessRecord next = nextRecord();
        Optional<Integer> portInUse = ports.portInUse();
        if (portInUse.isPresent()) {
            crashes++;
            String message =
                    "port " + portInUse.get() + " of server " + id + " is in use by another process: stop that process";
            stopped(next, "PortTaken", message, Disk.FINE);
            return;
        }
        if (ServerCommand.java().isEmpty()) {
            crashes++;
            String message = ServerCommand.javaOfDaemon() + " no longer exists, and there is no other Java in JAVA_HOME"
                    + " or on the PATH: install Java 17 or later there, or restart the daemon";
            stopped(next, "JavaNotFound", message, Disk.FINE);
            return;
        }
        StartCheck.Result check = startCheck.pass(state.disk() == Disk.CORRUPT);
        if (!check.mayStart()) {
            String message = check.reason() + "; waiting for its data or a start permit";
            stopped(next, reason(check.disk()), message, check.disk());
            return;
        }
        files.configure(target, startCheck.disk().membership(), ports);
        Optional<StartPermit> permit = startCheck.permit();
        runs(ServerProcess.start(command.builder(files, target, next.uid()), next, files), permit);
    }

    private static String reason(Disk refused) {
        return refused == Disk.BLANK ? "DiskBlank" : refused == Disk.FOREIGN ? "DiskForeign" : "DiskUnreadable";
    }

    /**
     * The record of the next process; a record for which no process was started is used again, as the instance is the same.
     */
    private ProcessRecord nextRecord() {
        ProcessRecord fresh = ProcessRecord.fresh(target, clock.instant());
        return state.record().filter(last -> last.isNotStartedAs(fresh)).orElse(fresh);
    }

    /**
     * Shows a running process. A server that could not read its data when it ran last is assumed to be unable to read it
     * until it answers; likewise, a server that ran out of memory is assumed to have too little memory. The message
     * of an exit is kept if it reveals a cause.
     */
    private void runs(ServerProcess started, Optional<StartPermit> permit) {
        process = started;
        boolean mayBeCorrupt = state.disk() == Disk.CORRUPT && !state.waits() && permit.isEmpty();
        boolean explained =
                state.disk() == Disk.FINE && Cause.in(state.message()).isPresent();
        boolean shortOfMemory = state.problem() == Problem.HEAP_FULL;
        state = new SlotState(
                Optional.of(started.record()),
                Phase.RUNNING,
                shortOfMemory ? state.reason() : "",
                mayBeCorrupt || explained ? state.message() : "",
                mayBeCorrupt ? Disk.CORRUPT : Disk.FINE,
                permit);
        String uid = started.record().uid();
        CompletableFuture<Void> unused = started.handle().onExit().thenRun(() -> onExit.accept(this, uid));
    }

    private void stopped(ProcessRecord record, String reason, String message, Disk disk) throws IOException {
        state = new SlotState(Optional.of(record), Phase.CRASHED, reason, message, disk, startCheck.permit());
    }

    private void kill() throws IOException {
        if (process != null) {
            process.kill();
            process = null;
        }
    }
}
