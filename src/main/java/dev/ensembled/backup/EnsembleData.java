package dev.ensembled.backup;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.io.IOException;
import java.util.Set;

/**
 * Copies the data of an ensemble, and replaces it, on the platform on which its servers run. Calls block until they are done; a thread that is
 * interrupted ends its call, and nothing of it stays behind. Messages of exceptions are for people, and say what to do. An
 * {@link EvictedException} means that the call, or the reading of its copy, was disrupted and may be repeated.
 */
public interface EnsembleData {
    /**
     * Has a server receive the data from the leader, which is no member and never becomes one, and proves what it received: another server
     * starts from it, alone.
     *
     * @param committed the membership
     */
    Copy copy(Desired desired, Membership committed) throws IOException, InterruptedException;

    /** Makes and proves the same kind of copy from the volumes of a member that does not run. They are only read. */
    Copy copyOfVolumes(Desired desired, int member) throws IOException, InterruptedException;

    /**
     * Replaces the data on the volumes of servers, none of which runs. What was there is put aside. Afterwards each member starts by itself, with this
     * data and this membership. May be repeated after it was ended at any point.
     *
     * @param servers the ids of the members to fill, and of others that have volumes: they wait until they may join
     * @param epoch with which the servers begin
     */
    void fill(Desired desired, Set<Integer> servers, Membership membership, long epoch, Snapshot snapshot)
            throws IOException, InterruptedException;

    /** Fails if the volumes of these servers, none of which runs, are out of reach for {@link #fill}. Writes none of them. */
    void requireVolumes(Desired desired, Set<Integer> servers) throws IOException, InterruptedException;

    /** Removes what a call left behind that was ended with its process. */
    void clean(EnsembleId ensemble) throws IOException;
}
