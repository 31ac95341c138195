/**
 * The limits on requests, connections and streams.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.admission;

import org.jspecify.annotations.NullMarked;
