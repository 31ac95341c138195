/**
 * A JSON encoding of all types, for human readers and other languages, implemented as a Jackson
 * module.
 *
 * <p>This is the only package that requires {@code jackson-databind} on the class path or module
 * path. Use {@link dev.converge.crdt.json.CrdtJson}, or register {@link
 * dev.converge.crdt.json.CrdtModule} with your own {@code ObjectMapper}. The format is specified in
 * {@code crdt/FORMATS.md}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.json;

import org.jspecify.annotations.NullMarked;
