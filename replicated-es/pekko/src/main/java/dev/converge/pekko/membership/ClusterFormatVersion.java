package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.membership.codec.VersionedReader;
import dev.converge.pekko.membership.codec.VersionedWriter;
import dev.converge.pekko.wire.Forms;
import dev.converge.pekko.wire.WireException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The highest format version that all members read, which is the one to write. It rises when the
 * last member is upgraded, and never decreases, because written data stays. Immutable.
 *
 * @param number the cluster format version
 * @param reports the versions that replicas report writing and reading; only the last report for
 *     each name
 */
record ClusterFormatVersion(int number, Map<ReplicaId, Forms> reports) {
  /** The version before any peer has reported. */
  static final ClusterFormatVersion FIRST =
      new ClusterFormatVersion(Forms.FIRST.written(), Map.of());

  private static final int FORMAT_VERSION = 1;

  ClusterFormatVersion {
    reports = Collections.unmodifiableMap(new TreeMap<>(reports));
  }

  /** Records the format versions that a replica writes and reads. */
  ClusterFormatVersion withReport(ReplicaId from, Forms forms) {
    if (forms.equals(reports.get(from))) {
      return this;
    }
    Map<ReplicaId, Forms> more = new TreeMap<>(reports);
    more.keySet().removeIf(known -> known.name().equals(from.name()));
    more.put(from, forms);
    return new ClusterFormatVersion(number, more);
  }

  /**
   * Returns the format versions that this replica advertises. If the version is held back, it
   * claims to read only the version already written here or elsewhere, so that the others wait too.
   *
   * @param newest the highest version that it reads
   */
  Forms own(boolean isHeld, int newest) {
    int written = number;
    for (Forms forms : reports.values()) {
      written = Math.max(written, Math.min(forms.written(), newest));
    }
    return new Forms(number, isHeld ? written : newest);
  }

  /**
   * Returns the cluster format version for a set of members.
   *
   * @param members the members, including this replica; empty if no set is formed
   * @param own the versions that this replica advertises
   * @param wanted the highest version to which this replica begins a switch
   * @return a value that keeps only the members' reports of versions later than the first
   */
  ClusterFormatVersion among(Collection<ReplicaId> members, ReplicaId self, Forms own, int wanted) {
    if (!members.contains(self)) {
      return new ClusterFormatVersion(number, Map.of());
    }
    Map<ReplicaId, Forms> theirs = new TreeMap<>();
    int readByAll = Math.min(own.read(), wanted);
    int written = number;
    for (ReplicaId member : members) {
      if (!member.equals(self)) {
        Forms forms = reports.getOrDefault(member, Forms.FIRST);
        if (!forms.equals(Forms.FIRST)) {
          theirs.put(member, forms);
        }
        readByAll = Math.min(readByAll, forms.read());
        // A replica writes a version only after it has learned that all members read it.
        written = Math.max(written, Math.min(forms.written(), own.read()));
      }
    }
    return new ClusterFormatVersion(Math.max(written, readByAll), theirs);
  }

  byte[] encode() {
    return VersionedWriter.write(
        FORMAT_VERSION,
        out ->
            out.number(number)
                .list(
                    reports.entrySet(),
                    (o, e) ->
                        o.replica(e.getKey())
                            .number(e.getValue().written())
                            .number(e.getValue().read())));
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws WireException if this release does not read the version that the cluster writes
   */
  static ClusterFormatVersion decode(byte[] bytes) {
    return VersionedReader.read(
        "the format version of the replica set",
        FORMAT_VERSION,
        bytes,
        in -> {
          int number = Math.toIntExact(in.number());
          if (number > Forms.NEWEST) {
            throw new WireException(
                "the replicas now write format version "
                    + number
                    + ", but this release reads up to "
                    + Forms.NEWEST
                    + "; start the newer release again",
                null);
          }
          Map<ReplicaId, Forms> reports = new TreeMap<>();
          in.list(
              i ->
                  reports.put(
                      i.replica(),
                      new Forms(Math.toIntExact(i.number()), Math.toIntExact(i.number()))));
          return new ClusterFormatVersion(number, reports);
        });
  }
}
