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
 * The highest form that all members of a set of replicas read, which is the one to write. It rises
 * with the last member that is upgraded, and never goes back: what was written stays. Immutable.
 *
 * @param number the level
 * @param said what replicas said that they write and read; of one name only the last
 */
record ClusterFormatVersion(int number, Map<ReplicaId, Forms> said) {
  /** The level before any peer was heard. */
  static final ClusterFormatVersion FIRST =
      new ClusterFormatVersion(Forms.FIRST.written(), Map.of());

  private static final int FORM = 1;

  ClusterFormatVersion {
    said = Collections.unmodifiableMap(new TreeMap<>(said));
  }

  /** Records the forms that a replica writes and reads. */
  ClusterFormatVersion heard(ReplicaId from, Forms forms) {
    if (forms.equals(said.get(from))) {
      return this;
    }
    Map<ReplicaId, Forms> more = new TreeMap<>(said);
    more.keySet().removeIf(known -> known.name().equals(from.name()));
    more.put(from, forms);
    return new ClusterFormatVersion(number, more);
  }

  /**
   * Returns the forms that this replica advertises. If the level is held back, it claims to read
   * only the form already written here or elsewhere, so that the others wait too.
   *
   * @param newest the highest form that it reads
   */
  Forms own(boolean isHeld, int newest) {
    int written = number;
    for (Forms forms : said.values()) {
      written = Math.max(written, Math.min(forms.written(), newest));
    }
    return new Forms(number, isHeld ? written : newest);
  }

  /**
   * Returns the level that results for a set of members.
   *
   * @param members of which this replica is one; nobody if no set is formed
   * @param own what this replica says
   * @return with what members said of later forms than the first, and nothing else
   */
  ClusterFormatVersion among(Collection<ReplicaId> members, ReplicaId self, Forms own) {
    if (!members.contains(self)) {
      return new ClusterFormatVersion(number, Map.of());
    }
    Map<ReplicaId, Forms> theirs = new TreeMap<>();
    int readByAll = own.read();
    int written = number;
    for (ReplicaId member : members) {
      if (!member.equals(self)) {
        Forms forms = said.getOrDefault(member, Forms.FIRST);
        if (!forms.equals(Forms.FIRST)) {
          theirs.put(member, forms);
        }
        readByAll = Math.min(readByAll, forms.read());
        // Whoever writes a form has heard that all read it.
        written = Math.max(written, Math.min(forms.written(), own.read()));
      }
    }
    return new ClusterFormatVersion(Math.max(written, readByAll), theirs);
  }

  byte[] encode() {
    return VersionedWriter.write(
        FORM,
        out ->
            out.number(number)
                .list(
                    said.entrySet(),
                    (o, e) ->
                        o.replica(e.getKey())
                            .number(e.getValue().written())
                            .number(e.getValue().read())));
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws WireException if this version does not read what is written by now
   */
  static ClusterFormatVersion decode(byte[] bytes) {
    return VersionedReader.read(
        "the format version of the replica set",
        FORM,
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
          Map<ReplicaId, Forms> said = new TreeMap<>();
          in.list(
              i ->
                  said.put(
                      i.replica(),
                      new Forms(Math.toIntExact(i.number()), Math.toIntExact(i.number()))));
          return new ClusterFormatVersion(number, said);
        });
  }
}
