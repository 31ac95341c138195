/**
 * Anti-entropy based on version vectors: the sender that batches the events that a peer is missing,
 * and the receiver, which ignores duplicate batches and rejects invalid ones with a reason.
 */
@NullMarked
package dev.converge.engine.internal.sync;

import org.jspecify.annotations.NullMarked;
