/**
 * Opens a node's databases, for a running node and for offline tools. Internal.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.storage;

import org.jspecify.annotations.NullMarked;
