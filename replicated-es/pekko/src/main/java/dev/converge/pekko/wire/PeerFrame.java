package dev.converge.pekko.wire;

/**
 * An unvalidated frame as a transport carries it; see {@link Frames}.
 *
 * @param bytes not to be written into
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PeerFrame(byte[] bytes) {}
