/**
 * The versioned formats of journals and of messages between nodes: events as CBOR, and messages in
 * the binary primitives of {@code dev.converge.crdt.binary}. Input is untrusted: invalid bytes
 * cause a {@link dev.converge.pekko.types.WireException}.
 */
@NullMarked
package dev.converge.pekko.wire;

import org.jspecify.annotations.NullMarked;
