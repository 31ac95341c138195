/**
 * Whether a node can commit, and why not. Readiness, status, alarms and metrics all show one {@link
 * dev.converge.node.health.Health}.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.health;

import org.jspecify.annotations.NullMarked;
