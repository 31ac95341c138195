package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import org.slf4j.Logger;

/**
 * The position after which the local log may differ from the members' copy. Any start may be from
 * an older copy of the database, so the rows written after it are in doubt until a member that has
 * compared the logs confirms one. The position is stored, because compaction can remove the rows
 * that a later comparison needs. Runs on the loop.
 */
public final class UnconfirmedRows {
  static final String STATE = "unconfirmed";

  /** The position of a log without rows in doubt. */
  static final long NONE = Long.MAX_VALUE;

  private static final int FORMAT_VERSION = 1;
  private static final Logger LOG = Loggers.of(UnconfirmedRows.class);

  private final MembershipContext context;
  private long after;

  /** Blocks shortly on the database. */
  public UnconfirmedRows(MembershipContext context) {
    this.context = context;
    this.after = in(context.log);
  }

  /** Returns the position that a journal has stored. May block. */
  static long in(ReplicaLog log) {
    return log.state(STATE).map(bytes -> decode(bytes, log.self())).orElse(NONE);
  }

  /** Puts all further rows in doubt. Call it before this process writes any. */
  public void start() {
    if (after == NONE) {
      store(context.log.held().get(context.self()));
    }
  }

  /** Records how much of the local log a member of the same epoch has, while that log is open. */
  public void confirmed(long lsn) {
    if (lsn > after && lsn <= context.log.held().get(context.self())) {
      store(NONE);
    }
  }

  /** Returns whether some of the rows in doubt lie at or before a cut-off. */
  public boolean areBefore(long cutOff) {
    return Math.min(cutOff, context.log.held().get(context.self())) > after;
  }

  private void store(long position) {
    after = position;
    context.then(
        context.log.putState(STATE, encode(context.self(), position)),
        _ -> {},
        error -> LOG.warn("cannot store which rows are unconfirmed: {}", error.toString()));
  }

  static byte[] encode(ReplicaId log, long after) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.replica(log).number(after));
  }

  /** A successor inherits the named values, but not the log that this one is about. */
  public static long decode(byte[] bytes, ReplicaId log) {
    return VersionedReader.read(
        "the position of the unconfirmed rows",
        FORMAT_VERSION,
        bytes,
        in -> {
          boolean isOwn = in.replica().equals(log);
          long after = in.number();
          return isOwn ? after : NONE;
        });
  }
}
