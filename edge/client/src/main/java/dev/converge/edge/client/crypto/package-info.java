/** Client-side encryption: keys, and end-to-end encrypted document fields. */
@NullMarked
package dev.converge.edge.client.crypto;

import org.jspecify.annotations.NullMarked;
