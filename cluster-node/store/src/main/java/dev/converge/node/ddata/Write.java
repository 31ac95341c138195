package dev.converge.node.ddata;

import dev.converge.node.store.Writer;

/**
 * One run of an update's function.
 *
 * @param codec that of the updated key
 * @param firstStamp the number of the first {@link Stamp} that the function can have taken
 */
record Write(Writer writer, ValueCodec codec, long firstStamp) {}
