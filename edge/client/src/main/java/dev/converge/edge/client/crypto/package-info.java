/**
 * Client-side encryption: keys, and end-to-end encrypted document fields.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client.crypto;

import org.jspecify.annotations.NullMarked;
