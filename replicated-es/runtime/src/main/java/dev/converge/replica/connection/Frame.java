package dev.converge.replica.connection;

/**
 * The unit that is written to a connection: a kind, a channel, a two-byte length, and that many
 * bytes.
 *
 * @param channel the recipient of a message; 0 in other frames
 * @param payload must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Frame(Kind kind, int channel, byte[] payload) {
  static final int HEADER = 4;

  /** The largest payload, 64 KiB with the header. */
  static final int MAX_PAYLOAD = (64 << 10) - HEADER;

  /** The number of channels. */
  static final int CHANNELS = 256;

  /** The channel of partition 0 of several; the others follow. Part of the wire format. */
  static final int FIRST_PARTITION_CHANNEL = 64;

  /** Kinds of frames; their order is part of the wire format. */
  enum Kind {
    /**
     * Says that the sender lives. From the caller, a payload of one byte makes it a mark of the
     * {@link SendWindow}: bit 0 says that rows wait, and bit 1 that bulk messages do. From the
     * listener, eight bytes make it an echo: the number of marks received, and when the last one
     * arrived, in milliseconds. A ninth byte with bit 0 offers to read {@link #COMPRESSED} frames.
     * During the handshake, it can carry the caller's claim to its name.
     */
    ALIVE,
    /** The names of caller and callee, and the caller's nonce. */
    HELLO,
    /** The callee's name and nonce. */
    CHALLENGE,
    /** The proof that the sender knows the secret. */
    PROOF,
    /** The sender's reason for closing. */
    REFUSED,
    /** A message. */
    WHOLE,
    /** A part of a longer one, which goes on. */
    PART,
    /** The end of the longer one. */
    LAST,
    /** Like {@link #PART}, for a second message at the same time; only to a peer that echoes. */
    ROWS_PART,
    /** The end of that message. */
    ROWS_LAST,
    /** The listener's proof with the refusal of a claim; only to a caller that has sent one. */
    NAME_IN_USE,
    /** A message as a part of the {@link StatusCompression}; only to a listener that offers it. */
    COMPRESSED
  }

  byte[] bytes() {
    byte[] bytes = new byte[HEADER + payload.length];
    write(bytes, 0, kind, channel, payload, 0, payload.length);
    return bytes;
  }

  /** Writes a frame with a part of {@code from} into {@code to}; where it ends there. */
  @SuppressWarnings("EnumOrdinal") // the order is the format
  static int write(byte[] to, int at, Kind kind, int channel, byte[] from, int offset, int length) {
    to[at] = (byte) kind.ordinal();
    to[at + 1] = (byte) channel;
    to[at + 2] = (byte) (length >>> 8);
    to[at + 3] = (byte) length;
    System.arraycopy(from, offset, to, at + HEADER, length);
    return at + HEADER + length;
  }
}
