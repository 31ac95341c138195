package dev.converge.crdt.binary;

/** The compression mode of an encoding. */
public enum Compression {
  /** No compression. The output is identical on every machine, so it can be hashed or compared. */
  NONE,
  /** Deflate (RFC 1951) at its fastest level, used if the input is large enough and shrinks. */
  FAST
}
