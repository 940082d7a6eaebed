package dev.ensembled.reconciler.observed;

import dev.ensembled.reconciler.observed.Instance.Phase;
import java.util.Optional;

/**
 * One member of the ensemble: its id, its instance, and what its server reports.
 *
 * @param id the server's id (myid), starting at 1
 * @param clientAddress where the server accepts clients; empty while it has no address
 */
public record Member(int id, Optional<Instance> instance, Server server, Optional<HostPort> clientAddress) {

    /**
     * A host name or IP address, and a port.
     *
     * @param tls what a TLS connection needs; empty for a plaintext connection
     * @param users whether clients can authenticate there with SASL
     */
    public record HostPort(String host, int port, Optional<TlsAccess> tls, boolean users) {
        public HostPort(String host, int port) {
            this(host, port, Optional.empty());
        }

        public HostPort(String host, int port, Optional<TlsAccess> tls) {
            this(host, port, tls, false);
        }

        /** Returns a copy with or without SASL users. */
        public HostPort withUsers(boolean hasUsers) {
            return new HostPort(host, port, tls, hasUsers);
        }

        @Override
        public String toString() {
            return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
        }
    }

    /** Whether the server accepts requests. */
    public boolean serves() {
        return server.isServing();
    }

    /** Whether the server is the leader. */
    public boolean leads() {
        return server.isServingAs(Server.Role.LEADER);
    }

    /** Whether the server answers: it either serves, or reports that it does not. */
    public boolean answers() {
        return serves() || server.isNotServing();
    }

    /** Whether the server serves, and its instance is ready and not terminating. */
    public boolean isHealthy() {
        return serves()
                && instance.filter(running -> running.phase() == Phase.RUNNING && running.ready())
                        .isPresent();
    }

    /**
     * Whether the server's state is unknown. A failed read does not count if the instance is known not to be running.
     */
    public boolean isUnknown() {
        boolean notRunning = instance.filter(Instance::knownNotRunning).isPresent();
        return (server.isUnknown() && !notRunning)
                || instance.filter(current -> current.phase() == Phase.UNKNOWN).isPresent();
    }

    /** Whether the start script found the disk blank, unreadable, or holding a different server's data. */
    public boolean lostItsData() {
        return !serves()
                && instance.filter(current -> current.disk() != Instance.Disk.FINE)
                        .filter(current -> current.phase() != Phase.TERMINATING)
                        .isPresent();
    }
}
