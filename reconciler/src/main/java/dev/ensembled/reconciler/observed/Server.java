package dev.ensembled.reconciler.observed;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** What a ZooKeeper server reports about itself. A server that could not be read is {@link Unknown}, never a guess. */
public sealed interface Server {

    /** The role of a server in the ensemble at the moment. */
    enum Role {
        LEADER,
        FOLLOWER,
        OBSERVER
    }

    /**
     * In the state {@code broadcast}: it takes requests.
     *
     * @param role as reported ({@code zk_server_state})
     * @param zxid the last transaction that it has processed
     * @param membership the committed membership that it uses
     * @param syncedFollowers voters that follow it in sync; reported only by a leader, 0 otherwise
     * @param syncedObservers observers that follow it in sync; reported only by a leader, 0 otherwise
     * @param learners servers that are connected to it as learners, in sync or not; reported only by a leader, 0
     *     otherwise
     * @param load the size of its data, and its counters
     * @param since the time since which it has served in this role
     * @param version of the server's software, such as 3.9.5
     * @param settings its configuration as it reports it, by the keys of zoo.cfg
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

        /** Returns the same state with another membership. */
        public Serving with(Membership other) {
            return new Serving(
                    role, zxid, other, syncedFollowers, syncedObservers, learners, load, since, version, settings);
        }

        /** Returns the same state with this load. */
        public Serving with(Load measured) {
            return new Serving(
                    role,
                    zxid,
                    membership,
                    syncedFollowers,
                    syncedObservers,
                    learners,
                    measured,
                    since,
                    version,
                    settings);
        }

        /** The approximate size of its data in bytes. */
        public long dataBytes() {
            return load.dataBytes();
        }

        /** The version of the committed membership that it uses. */
        public long configVersion() {
            return membership.version();
        }

        @Override
        public Optional<Serving> serving() {
            return Optional.of(this);
        }

        @Override
        public String describe() {
            return role.name().toLowerCase(Locale.ROOT);
        }

        @Override
        public String detail() {
            return "";
        }
    }

    /** It answers, and reports that it does not serve: leader election or sync in progress. */
    record NotServing(String detail) implements Server {
        @Override
        public boolean isNotServing() {
            return true;
        }

        @Override
        public String describe() {
            return "not serving";
        }
    }

    /** Known not to run: nothing listens at its address, or it has no instance. */
    record Down(String detail) implements Server {
        @Override
        public boolean isDown() {
            return true;
        }

        @Override
        public String describe() {
            return "down";
        }
    }

    /** How the attempt to read a server failed, as far as a decision depends on it. */
    enum Failure {
        /** It accepted the connection and closed it before it answered. */
        TURNED_AWAY,
        /** The connection was accepted, which the kernel also does for a stopped process, and no answer came in time. */
        NO_RESPONSE,
        /** The connection was neither accepted nor refused in time: packets are dropped, or the accept queue is full. */
        NO_CONNECTION,
        OTHER
    }

    /** It could not be read: no answer in time, or an answer that is invalid. */
    record Unknown(String detail, Failure failure) implements Server {
        public Unknown(String detail) {
            this(detail, Failure.OTHER);
        }

        @Override
        public boolean failedWith(Failure expected) {
            return failure == expected;
        }

        @Override
        public boolean isUnknown() {
            return true;
        }

        @Override
        public String describe() {
            return "unknown";
        }
    }

    /** The role or the state, to show to people. */
    String describe();

    /** What is known beside the state, to show to people; empty if it serves. */
    String detail();

    /** Returns this state if the server serves. */
    default Optional<Serving> serving() {
        return Optional.empty();
    }

    /** Whether it is {@link Serving}. */
    default boolean isServing() {
        return serving().isPresent();
    }

    /** Whether it serves in this role. */
    default boolean isServingAs(Role role) {
        return serving().filter(serving -> serving.role() == role).isPresent();
    }

    /** Whether it is {@link NotServing}. */
    default boolean isNotServing() {
        return false;
    }

    /** Whether it is {@link Down}. */
    default boolean isDown() {
        return false;
    }

    /** Whether it is {@link Unknown}. */
    default boolean isUnknown() {
        return false;
    }

    /** Whether it accepted the connection and closed it before it answered. */
    default boolean turnedAway() {
        return failedWith(Failure.TURNED_AWAY);
    }

    /** Whether the connection or the answer did not come in time. */
    default boolean timedOut() {
        return failedWith(Failure.NO_RESPONSE) || failedWith(Failure.NO_CONNECTION);
    }

    /** Whether it is {@link Unknown} because of this failure. */
    default boolean failedWith(Failure expected) {
        return false;
    }
}
