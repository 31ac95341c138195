package dev.converge.node.store;

/**
 * A part of a bucket, as a {@link StoreExport} gives it and {@link StoreDatabase#add} takes it.
 *
 * @param bucket whose it is
 * @param kind 0 for a part of the state, 1 for what the bucket has seen
 * @param body its bytes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoreRow(int bucket, int kind, byte[] body) {
  /**
   * Returns the keys in it; a value may be in several parts.
   *
   * @throws IllegalArgumentException if the bytes are no part of a bucket
   */
  public Iterable<String> keys() {
    return BucketCodec.decode(body).keys();
  }
}
