/**
 * Runs a worker's HTTP requests at the hosts of their partitions.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.forwarding;

import org.jspecify.annotations.NullMarked;
