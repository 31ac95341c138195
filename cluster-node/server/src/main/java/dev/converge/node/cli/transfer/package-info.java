/**
 * The import and export of entities, in constant memory.
 *
 * <p>An import reads its file twice. {@code Survey} validates the rows and derives the idempotency
 * keys from them, so that ambiguous input stops it before the first write. {@code Importer} then
 * sends the batches that {@code Batcher} forms. These depend only on the rows, so the number of
 * completed batches is enough to resume.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.transfer;

import org.jspecify.annotations.NullMarked;
