/**
 * Ordered lists and collaborative text: {@link dev.converge.crdt.sequence.RGA} and {@link
 * dev.converge.crdt.sequence.Text}.
 *
 * <p>The state consists of a set of elements and a set of deletions. Each element has an id (a dot)
 * and records the two neighbours between which it was inserted. The FugueMax algorithm derives the
 * order from these sets, so merging is a set union; the position tree and the id index exist only
 * for speed. {@link dev.converge.crdt.sequence.SequenceParts} exposes the state to codecs.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.sequence;

import org.jspecify.annotations.NullMarked;
