/** Encryption on a device: keys, and the fields of documents that nodes cannot read. */
@NullMarked
package dev.converge.edge.client.crypto;

import org.jspecify.annotations.NullMarked;
