/** The implementation of the store: local buckets, their persistence, and gossip. */
@NullMarked
package dev.converge.node.store.internal;

import org.jspecify.annotations.NullMarked;
