/**
 * Stored snapshots of a prefix of an entity's events, so that an entity loads without reading its
 * whole journal, and the journal can be compacted. A snapshot is a cache of the journal; an
 * unusable one is ignored.
 */
@NullMarked
package dev.converge.replica.snapshot;

import org.jspecify.annotations.NullMarked;
