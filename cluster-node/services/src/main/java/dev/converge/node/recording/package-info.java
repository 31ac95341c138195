/**
 * Recordings of sync traffic, and their replay without a node. A recording ends with the journal of
 * each entity that was written, so a replay works on data that is older than the recording and that
 * other gateways write too.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.recording;

import org.jspecify.annotations.NullMarked;
