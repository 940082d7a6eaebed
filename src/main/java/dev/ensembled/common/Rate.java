package dev.ensembled.common;

import java.time.Duration;

/**
 * A request rate limit.
 *
 * @param burst how many requests are allowed at once
 * @param interval the time after which one more request is allowed
 */
public record Rate(int burst, Duration interval) {}
