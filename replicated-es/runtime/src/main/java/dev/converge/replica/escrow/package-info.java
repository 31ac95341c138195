/** Runs the commands of escrows, and moves their shares between replicas. */
@NullMarked
package dev.converge.replica.escrow;

import org.jspecify.annotations.NullMarked;
