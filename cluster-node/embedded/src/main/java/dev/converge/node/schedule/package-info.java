/**
 * Jobs that run at local times, once in the cluster.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.schedule;

import org.jspecify.annotations.NullMarked;
