/** Transfers as batches, from nodes and devices, through the faults of a cluster's life. */
@NullMarked
package dev.converge.multinode.bank;

import org.jspecify.annotations.NullMarked;
