/**
 * A node's Prometheus metrics. HTTP requests are counted as they complete; everything else is read
 * from the node's parts at each scrape. Names follow Prometheus' conventions and include units.
 * Label values come from small, known sets such as routes, peers and kinds, and are never keys or
 * ids.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.metrics;

import org.jspecify.annotations.NullMarked;
