package dev.ensembled.reconciler.observed;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The state reported by a ZooKeeper server. If a server could not be queried, its state is {@link Unknown}. */
public sealed interface Server {

    /** The server's current role in the ensemble. */
    enum Role {
        LEADER,
        FOLLOWER,
        OBSERVER
    }

    /**
     * The server is in the {@code broadcast} state and accepts requests.
     *
     * @param role the reported role ({@code zk_server_state})
     * @param zxid the last transaction that the server has processed
     * @param membership the committed membership that the server uses
     * @param syncedFollowers the number of followers in sync; 0 unless the server is the leader
     * @param syncedObservers the number of observers in sync; 0 unless the server is the leader
     * @param learners the number of connected learners, in sync or not; 0 unless the server is the leader
     * @param load the data size and the counters
     * @param since when the server began to serve in this role
     * @param version the ZooKeeper version, such as 3.9.5
     * @param settings the configuration that the server reports, by zoo.cfg key
     */
    record Serving(
            Role role,
            long zxid,
            Membership membership,
            int syncedFollowers,
            int syncedObservers,
            int learners,
            Load load,
            Instant since,
            String version,
            Map<String, String> settings)
            implements Server {
        public Serving {
            settings = Map.copyOf(settings);
        }

        /** Creates the state of a server that reports no counters. */
        public Serving(
                Role role,
                long zxid,
                Membership membership,
                int syncedFollowers,
                int syncedObservers,
                int learners,
                long dataBytes,
                Instant since,
                String version,
                Map<String, String> settings) {
            this(
                    role,
                    zxid,
                    membership,
                    syncedFollowers,
                    syncedObservers,
                    learners,
                    Load.ofData(dataBytes),
                    since,
                    version,
                    settings);
        }

        public Serving with(Membership newMembership) {
            return new Serving(
                    role,
                    zxid,
                    newMembership,
                    syncedFollowers,
                    syncedObservers,
                    learners,
                    load,
                    since,
                    version,
                    settings);
        }

        public Serving with(Load newLoad) {
            return new Serving(
                    role,
                    zxid,
                    membership,
                    syncedFollowers,
                    syncedObservers,
                    learners,
                    newLoad,
                    since,
                    version,
                    settings);
        }

        /** The approximate data size in bytes. */
        public long dataBytes() {
            return load.dataBytes();
        }

        /** The version of the server's committed membership. */
        public long configVersion() {
            return membership.version();
        }

        @Override
        public Optional<Serving> serving() {
            return Optional.of(this);
        }

        @Override
        public String statusRole() {
            return role.name().toLowerCase(Locale.ROOT);
        }

        @Override
        public String detail() {
            return "";
        }
    }

    /** The server responds, but is not serving because a leader election or a sync is in progress. */
    record NotServing(String detail) implements Server {
        @Override
        public boolean isNotServing() {
            return true;
        }

        @Override
        public String statusRole() {
            return "not serving";
        }
    }

    /** The server is known not to be running: nothing is listening at its address, or it has no instance. */
    record Down(String detail) implements Server {
        @Override
        public boolean isDown() {
            return true;
        }

        @Override
        public String statusRole() {
            return "down";
        }
    }

    /** How the attempt to read a server failed. Only failures that affect a decision are distinguished. */
    enum Failure {
        /** The server accepted the connection, then closed it without responding. */
        CONNECTION_CLOSED,
        /**
         * The connection was accepted, but the response timed out. The kernel accepts connections even for a stopped
         * process.
         */
        NO_RESPONSE,
        /** The connection attempt timed out: packets are being dropped, or the accept queue is full. */
        NO_CONNECTION,
        OTHER
    }

    /** The server could not be queried, because its response timed out or was invalid. */
    record Unknown(String detail, Failure failure) implements Server {
        public Unknown(String detail) {
            this(detail, Failure.OTHER);
        }

        @Override
        public boolean failedWith(Failure expectedFailure) {
            return failure == expectedFailure;
        }

        @Override
        public boolean isUnknown() {
            return true;
        }

        @Override
        public String statusRole() {
            return "unknown";
        }
    }

    /**
     * The role or state as stored in {@code status.members[].role}. Later cycles compare these values, so they must not
     * change.
     */
    String statusRole();

    /** Details about the state, for display; empty if the server is serving. */
    String detail();

    /** Returns this state if the server is serving. */
    default Optional<Serving> serving() {
        return Optional.empty();
    }

    default boolean isServing() {
        return serving().isPresent();
    }

    default boolean isServingAs(Role role) {
        return serving().filter(serving -> serving.role() == role).isPresent();
    }

    default boolean isNotServing() {
        return false;
    }

    default boolean isDown() {
        return false;
    }

    default boolean isUnknown() {
        return false;
    }

    /** Whether the server accepted the connection, then closed it without responding. */
    default boolean rejectedProbe() {
        return failedWith(Failure.CONNECTION_CLOSED);
    }

    /** Whether connecting or reading timed out. */
    default boolean timedOut() {
        return failedWith(Failure.NO_RESPONSE) || failedWith(Failure.NO_CONNECTION);
    }

    /** Whether the state is {@link Unknown} because of the given failure. */
    default boolean failedWith(Failure expectedFailure) {
        return false;
    }
}
