/** Opens a node's databases, for a running node and for offline tools. Internal. */
@NullMarked
package dev.converge.node.storage;

import org.jspecify.annotations.NullMarked;
