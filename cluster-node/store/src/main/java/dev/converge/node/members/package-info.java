/**
 * The members of a cluster as one node sees them.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.members;

import org.jspecify.annotations.NullMarked;
