package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * A requested change to the replica set. Immutable and thread-safe.
 *
 * @param admission the replica to admit, if any
 * @param retired the replicas to retire
 * @param suspended the members to {@linkplain Roster suspend}
 * @param released see {@link Decision}
 * @param recalled see {@link Decision}
 * @param force whether the remaining members decide even without a majority.
 *     <strong>Unsafe:</strong> if the excluded members decide another change meanwhile, two sets
 *     continue separately, and what was final in one need not be in the other
 */
public record Change(
    @Nullable Admission admission,
    NavigableSet<ReplicaId> retired,
    NavigableSet<ReplicaId> suspended,
    NavigableSet<ReplicaId> released,
    NavigableSet<ReplicaId> recalled,
    boolean force) {
  public Change {
    retired = Sets.of(retired);
    suspended = Sets.of(suspended);
    released = Sets.of(released);
    recalled = Sets.of(recalled);
  }

  /** Creates a change that neither releases nor recalls a member. */
  public Change(
      @Nullable Admission admission,
      NavigableSet<ReplicaId> retired,
      NavigableSet<ReplicaId> suspended,
      boolean force) {
    this(admission, retired, suspended, Sets.NONE, Sets.NONE, force);
  }

  /** Creates a change that suspends no member. */
  public Change(@Nullable Admission admission, NavigableSet<ReplicaId> retired, boolean force) {
    this(admission, retired, Sets.NONE, force);
  }

  /** Returns a change that closes the logs of members, which keep their votes. */
  public static Change suspend(Collection<ReplicaId> members) {
    return new Change(null, Sets.NONE, Sets.of(members), false);
  }

  /** Returns a change after which no rows are kept for these suspended members. */
  public static Change release(Collection<ReplicaId> members) {
    return new Change(null, Sets.NONE, Sets.NONE, Sets.of(members), Sets.NONE, false);
  }

  /** Returns a change after which rows are kept again for a released member. */
  public static Change recall(ReplicaId member) {
    return new Change(null, Sets.NONE, Sets.NONE, Sets.NONE, Sets.of(List.of(member)), false);
  }

  /** Returns a change that admits a replica. */
  public static Change admit(ReplicaId joiner, ReplicaId sponsor) {
    return new Change(new Admission(joiner, sponsor), Sets.NONE, false);
  }

  /** Returns a change that reopens the log of a suspended member, which must have no tail. */
  public static Change reopen(ReplicaId member, ReplicaId sponsor) {
    return admit(member, sponsor);
  }

  /**
   * Returns a change that replaces a replica: the same machine with a new database, after its disk
   * was lost or restored, or after it was retired by mistake.
   */
  public static Change replace(ReplicaId old, ReplicaId joiner, ReplicaId sponsor) {
    return new Change(new Admission(joiner, sponsor), Sets.of(List.of(old)), false);
  }

  /**
   * Returns a change that retires replicas permanently. Name all that cannot be reached: those who
   * are left must agree.
   */
  public static Change retire(Collection<ReplicaId> replicas) {
    return new Change(null, Sets.of(replicas), false);
  }

  /**
   * Returns an empty change, which withdraws a proposal that could not be decided. It still starts
   * a new epoch, which voids all agreements of the old one.
   */
  public static Change nothing() {
    return new Change(null, Sets.NONE, false);
  }

  /**
   * Returns a copy that the remaining members can decide without a majority. Unsafe: {@link
   * #force}.
   */
  public Change forced() {
    return new Change(admission, retired, suspended, released, recalled, true);
  }
}
