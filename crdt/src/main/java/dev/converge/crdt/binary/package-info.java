/**
 * A compact, canonical binary encoding for all types that is safe to decode from untrusted sources.
 *
 * <p>Use a {@link dev.converge.crdt.binary.CrdtCodec} to encode and decode values. Build custom
 * codecs on {@link dev.converge.crdt.binary.BinaryWriter} and {@link
 * dev.converge.crdt.binary.BinaryReader}. For any invalid input, a decoder throws a {@link
 * dev.converge.crdt.binary.DecodingException} and stays within its {@link
 * dev.converge.crdt.binary.DecodingLimits}. The format is specified in {@code crdt/FORMATS.md}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.binary;

import org.jspecify.annotations.NullMarked;
