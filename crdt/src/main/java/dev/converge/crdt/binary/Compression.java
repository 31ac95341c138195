package dev.converge.crdt.binary;

/** The compression mode of an encoding. */
public enum Compression {
  /** Never: the same bytes on every machine, for whoever hashes or compares them. */
  NONE,
  /** Deflate (RFC 1951) at its fastest level, used if the input is large enough and shrinks. */
  FAST
}
