/** The messages between stores, their serializer, the queue for each peer, and quorums. */
@NullMarked
package dev.converge.node.store.internal.sync;

import org.jspecify.annotations.NullMarked;
