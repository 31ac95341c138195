/**
 * The versioned formats of journals and of messages between nodes: events as CBOR, and messages in
 * the binary primitives of {@code dev.converge.crdt.binary}. Input is untrusted: invalid bytes
 * cause a {@link dev.converge.entity.internal.types.WireException}.
 */
@NullMarked
package dev.converge.replica.wire;

import org.jspecify.annotations.NullMarked;
