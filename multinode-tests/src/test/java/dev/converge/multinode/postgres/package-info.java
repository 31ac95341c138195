/** Nodes and regions on installed PostgreSQL servers that fail over, freeze and are restored. */
@NullMarked
package dev.converge.multinode.postgres;

import org.jspecify.annotations.NullMarked;
