/**
 * Injected faults, for tests of clusters.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.cluster;

import org.jspecify.annotations.NullMarked;
