package dev.ensembled.webhook;

import dev.ensembled.common.Rate;
import java.time.Duration;

/**
 * Resource limits for all senders, verified or not.
 *
 * @param body the maximum size of one body, in bytes
 * @param buffered the maximum size of all bodies in flight, in bytes
 * @param connections the maximum number of concurrent connections
 * @param deadline the time allowed from opening a connection to the last byte of its single request
 * @param client the rate of requests from one address
 * @param source the rate of verified deliveries for one source
 */
record Limits(int body, int buffered, int connections, Duration deadline, Rate client, Rate source) {
    static final Limits DEFAULT = new Limits(
            1 << 20,
            16 << 20,
            256,
            Duration.ofSeconds(10),
            new Rate(120, Duration.ofMillis(100)),
            new Rate(60, Duration.ofSeconds(1)));
}
