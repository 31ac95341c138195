package dev.converge.node.store.internal;

/**
 * A part of a bucket, which {@link StoreExport} produces and {@link StoreDatabase#add} restores.
 *
 * @param bucket the bucket's number
 * @param kind 0 for a part of the state, 1 for the causal context
 * @param body the encoded part
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoreRow(int bucket, int kind, byte[] body) {
  /**
   * Returns the keys in this row; a value may span several rows.
   *
   * @throws IllegalArgumentException if the body is malformed
   */
  public Iterable<String> keys() {
    return BucketCodec.decode(body).keys();
  }
}
