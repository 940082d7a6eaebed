package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.spec.model.Connection;
import dev.ensembled.reconciler.spec.model.TlsSpec.ClientTls;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The connection strings of an ensemble on Kubernetes. Applications may restart when the strings change, and some
 * clients fail if a single name does not resolve. The strings therefore follow what the servers offer now, and ignore
 * pending changes:
 *
 * <ul>
 *   <li>A server is listed from when it joins until the spec drops it, even while it is down or rejoining.
 *   <li>The TLS port is listed from when all servers have it until the spec drops it.
 *   <li>The plaintext port is listed while it is open.
 * </ul>
 */
public final class Connections {
    private Connections() {}

    /**
     * Returns the connection strings; empty while no server serves.
     *
     * @param before the last reported strings; null if there are none
     */
    public static Optional<Connection> of(Desired desired, List<Member> members, Connection before) {
        Connection last = before == null ? new Connection(null, null, null, null) : before;
        return Membership.newest(members.stream().map(Member::server))
                .map(committed -> of(desired, members, committed, last));
    }

    private static Connection of(Desired desired, List<Member> members, Membership committed, Connection last) {
        ObjectNames names = ObjectNames.of(desired);
        int listed = last.strings().values().stream()
                .mapToInt(text -> text.split(",", -1).length)
                .max()
                .orElse(0);
        int count = Math.min(desired.members().size(), Math.max(listed, desired.replicasUpTo(committed.highest())));
        List<String> servers = IntStream.range(desired.firstId(), desired.firstId() + count)
                .mapToObj(names::host)
                .toList();
        List<String> service =
                List.of(names.clientService() + "." + desired.id().namespace() + ".svc");
        Integer plain = committed.tlsOnly().isEmpty() ? names.ports().client() : null;
        Integer secure = Optional.ofNullable(desired.spec().tls().client())
                .filter(tls -> last.tlsService() != null || plain == null || allHaveTls(members, committed))
                .map(ClientTls::port)
                .orElse(null);

        if (secure == null && plain == null) {
            // A spec that drops the only port is rejected, so the servers keep that port.
            return new Connection(null, null, last.tlsService(), last.tlsServers());
        }
        // The Service gets a new port immediately, but the servers only when they restart.
        Integer serverTlsPort = secure == null ? null : openTlsPort(members).orElse(secure);
        return new Connection(
                connectString(service, plain),
                connectString(servers, plain),
                connectString(service, secure),
                connectString(servers, serverTlsPort));
    }

    /** Returns the TLS port that the leader reports. The leader is the last server to restart. */
    private static Optional<Integer> openTlsPort(List<Member> members) {
        return members.stream()
                .filter(Member::leads)
                .flatMap(member -> member.server().serving().stream())
                .map(server -> server.settings().getOrDefault("secureClientPort", ""))
                .filter(port -> port.matches("[1-9][0-9]{0,4}"))
                .map(Integer::valueOf)
                .findFirst();
    }

    private static boolean allHaveTls(List<Member> members, Membership committed) {
        return members.stream().filter(member -> committed.has(member.id())).allMatch(member -> member.instance()
                .filter(instance -> CertificateUse.of(instance.aspects()).contains(CertificateUse.CLIENT))
                .isPresent());
    }

    private static String connectString(List<String> hosts, Integer port) {
        return port == null
                ? null
                : hosts.stream().map(host -> host + ":" + port).collect(Collectors.joining(","));
    }
}
