/** Seals and opens the fields of a document. */
@NullMarked
package dev.converge.edge.client.internal.crypto;

import org.jspecify.annotations.NullMarked;
