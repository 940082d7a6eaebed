package dev.ensembled.reconciler.observed;

/**
 * What a serving server reports about its data and its work. A value that the server does not report is zero.
 *
 * @param dataBytes the approximate size of all paths and values
 * @param fileBytes the length of its snapshots and transaction logs, including preallocated space that is not in use
 * @param outstandingRequests client requests that wait for a response
 * @param responses packets sent to clients since the last election
 * @param rejectedConnections connections rejected at a limit since the process started
 * @param fsyncs of the transaction log since the process started, with their total time in milliseconds
 * @param writes to znodes since the process started, with their total size in bytes
 */
public record Load(
        long dataBytes,
        long fileBytes,
        long znodes,
        long watches,
        long outstandingRequests,
        long responses,
        long rejectedConnections,
        Total fsyncs,
        Total writes) {

    /** Returns the load of a server of which only the size of the data is known. */
    public static Load ofData(long dataBytes) {
        return new Load(dataBytes, 0, 0, 0, 0, 0, 0, Total.ZERO, Total.ZERO);
    }

    /** A number of events, and the sum of their durations or sizes. */
    public record Total(long count, long sum) {
        public static final Total ZERO = new Total(0, 0);

        /** Returns what was added after an earlier total. A total that has decreased was reset, so all of it is new. */
        public Total since(Total earlier) {
            return count < earlier.count || sum < earlier.sum
                    ? this
                    : new Total(count - earlier.count, sum - earlier.sum);
        }

        public long mean() {
            return count == 0 ? 0 : sum / count;
        }
    }
}
