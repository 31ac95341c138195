/**
 * The {@code converge-sync} protocol, which devices use to write to and read from a cluster: its
 * {@link dev.converge.edge.protocol.Frame frames} and their JSON encoding. See {@code
 * edge/protocol/PROTOCOL.md} for the specification and {@code edge/vectors} for
 * language-independent test vectors.
 */
@NullMarked
package dev.converge.edge.protocol.internal;

import org.jspecify.annotations.NullMarked;
