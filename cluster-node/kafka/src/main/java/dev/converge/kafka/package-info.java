/**
 * A Kafka Connect source connector that publishes Converge's change feed as CloudEvents. See {@code
 * docs/kafka.md}.
 */
@NullMarked
package dev.converge.kafka;

import org.jspecify.annotations.NullMarked;
