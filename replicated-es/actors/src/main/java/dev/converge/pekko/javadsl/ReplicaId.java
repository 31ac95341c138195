package dev.converge.pekko.javadsl;

/**
 * The name of a replica.
 *
 * @param id the node's name; with several partitions, followed by a dot and the partition's number
 */
public record ReplicaId(String id) {
  /** Returns the replica of a name. */
  public static ReplicaId apply(String id) {
    return new ReplicaId(id);
  }

  @Override
  public String toString() {
    return id;
  }
}
