package dev.ensembled.e2e.walk;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What goes wrong in a round. {@link Strike} carries it out. */
enum Fault {
    NODE_OFF,
    NODE_CUT_OFF,
    NODE_FROZEN,
    NODE_DRAINED,
    NODE_DELETED,
    DISK_LOST,
    LEADER_CUT_OFF,
    ALL_PODS_DELETED,
    POWER_CUT,
    API_SERVER_DOWN,
    DNS_DOWN,
    DAEMON_DOWN,
    BUSY_CPUS;

    /** During a migration, one of three voters has no data. The loss of a second disk needs a user, as rule 10 demands. */
    static Fault draw(RandomGenerator random, List<Move> moves) {
        boolean migrates = moves.stream().anyMatch(move -> move.includes(Change.STORAGE_CLASS));
        List<Fault> possible = Stream.of(values())
                .filter(fault -> fault != DISK_LOST || !migrates)
                .toList();
        return possible.get(random.nextInt(possible.size()));
    }
}
