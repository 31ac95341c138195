/**
 * A Kafka Connect source connector that publishes Converge's change feed as CloudEvents. See {@code
 * docs/kafka.md}.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.kafka;

import org.jspecify.annotations.NullMarked;
