/** The parts of a bucket: its state, ranges of dots, digests and unsent deltas. */
@NullMarked
package dev.converge.node.store.internal.bucket;

import org.jspecify.annotations.NullMarked;
