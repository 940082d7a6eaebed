package dev.ensembled.local.process;

import dev.ensembled.local.file.JsonFile;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether a slot's server may start, either on its own data or with a start permit. A permit stays valid until
 * the server has data of its own, and the disk is prepared for it only once.
 */
record StartCheck(ServerDisk disk, JsonFile file) {

    /** A start permit. {@code used} is true once the disk has been prepared for it, or if no preparation was needed. */
    record IssuedPermit(StartPermit how, List<String> membership, boolean used) {
        IssuedPermit {
            Objects.requireNonNull(how, "how");
            membership = List.copyOf(membership);
        }
    }

    /** The state of the disk, and the reason if that state prevents a start. */
    record Result(Disk disk, String reason) {
        boolean mayStart() {
            return disk == Disk.FINE;
        }
    }

    private static final Result ALLOWED = new Result(Disk.FINE, "");

    Optional<StartPermit> permit() throws IOException {
        return file.read(IssuedPermit.class).map(IssuedPermit::how);
    }

    /** Permits the next start of the server. */
    void permit(StartPermit how, List<String> membership) throws IOException {
        file.write(new IssuedPermit(how, membership, false));
    }

    /**
     * Records a permit for a server that is already running and did not need it. The disk is never touched for this
     * permit, because the server may have become a member whose data the ensemble depends on.
     */
    void markPermitted(StartPermit how, List<String> membership) throws IOException {
        file.write(new IssuedPermit(how, membership, true));
    }

    void revokePermit() throws IOException {
        file.delete();
    }

    /**
     * Prepares the disk if a start permit requires it, and decides whether the server may start.
     *
     * @param unreadable whether the server's last process could not read its data
     */
    Result prepareStart(boolean unreadable) throws IOException {
        Optional<IssuedPermit> permitted = file.read(IssuedPermit.class);
        disk.moveZeroFilledLogAsideIfAlone();
        ServerDisk.DiskState found = disk.state();
        // A removed server still has data. Only a permit to join may move that data aside.
        boolean mayBootstrap = found.disk() == Disk.BLANK && !disk.hasData();
        Optional<IssuedPermit> fresh = permitted
                .filter(issued -> !issued.used())
                .filter(issued -> unreadable || found.disk() != Disk.FINE)
                .filter(issued -> switch (issued.how()) {
                    case BOOTSTRAP -> mayBootstrap;
                    case JOIN -> true;
                    case RESTORE -> found.disk() == Disk.FOREIGN;
                });
        if (fresh.isPresent()) {
            return use(fresh.get());
        }
        if (found.disk() == Disk.FINE) {
            // A server that exits before its first write starts again with the disk that was prepared for its permit.
            if (disk.hasData()) {
                revokePermit();
            }
            disk.writeIdentity();
            return ALLOWED;
        }
        return permitted
                        .filter(issued -> issued.how() == StartPermit.JOIN && issued.used())
                        .filter(issued -> found.disk() == Disk.BLANK)
                        .isPresent()
                ? continueJoining(permitted.get(), found)
                : deny(found);
    }

    private Result use(IssuedPermit issued) throws IOException {
        switch (issued.how()) {
            case BOOTSTRAP -> disk.prepareBootstrap(issued.membership());
            case JOIN -> disk.prepareJoin(issued.membership());
            case RESTORE -> disk.prepareRestored(issued.membership());
        }
        markPermitted(issued.how(), issued.membership());
        return ALLOWED;
    }

    /** A restarted learner keeps the data that it has received, although no committed membership lists it yet. */
    private Result continueJoining(IssuedPermit issued, ServerDisk.DiskState found) throws IOException {
        if (!disk.isLearner()) {
            return deny(found);
        }
        disk.seed(issued.membership());
        disk.writeIdentity();
        return ALLOWED;
    }

    private Result deny(ServerDisk.DiskState found) throws IOException {
        revokePermit();
        return new Result(found.disk(), found.reason());
    }
}
