/**
 * The limits on requests, connections and streams. For Converge's own modules; not part of the API.
 */
@NullMarked
package dev.converge.node.http.admission;

import org.jspecify.annotations.NullMarked;
