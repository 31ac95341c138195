package dev.converge.replica.partition;

/** Relates replica names to the partitions of a layout; see {@link PartitionId#replicaName}. */
public final class PartitionReplicas {
  static final int NONE = -1;

  private PartitionReplicas() {}

  /** Returns the node of a replica of any of {@code count} partitions; other names unchanged. */
  public static String nodeName(String replicaName, int count) {
    return numberOf(replicaName, count) == NONE
        ? replicaName
        : replicaName.substring(0, replicaName.lastIndexOf('.'));
  }

  static int numberOf(String replicaName, int count) {
    int dot = replicaName.lastIndexOf('.');
    int digits = replicaName.length() - dot - 1;
    if (count == 1 || dot < 1 || digits < 1 || digits > 2) {
      return NONE;
    }
    int number = 0;
    for (int i = dot + 1; i < replicaName.length(); i++) {
      char digit = replicaName.charAt(i);
      if (digit < '0' || digit > '9') {
        return NONE;
      }
      number = number * 10 + (digit - '0');
    }
    boolean hasLeadingZero = digits == 2 && number < 10;
    return number < count && !hasLeadingZero ? number : NONE;
  }
}
