package dev.converge.replica.membership.loss;

import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A check for whether the database may lack its last acknowledged commits: a file, if writes are
 * unflushed and the machine rebooted while a process wrote; a server, if its timeline differs from
 * the one that the previous process wrote to.
 */
public final class DiskCheck {
  static final String STATE = "boot";
  private static final int FORMAT_VERSION = 1;
  private static final Logger LOG = Loggers.of(DiskCheck.class);

  /** The prefix of timelines, which distinguishes them from boot ids. */
  private static final String SERVER = "server ";

  /** The result of the check. */
  public enum Finding {
    /** No commit is missing. */
    SURE,
    /** Rows may be missing; votes and watermarks were flushed, and are there. */
    UNSURE,
    /** Anything may be missing. */
    OLDER,
    /** Anything may be missing, even last commits of which no peer or file has evidence. */
    CRASHED,
    /** Commits are known to be missing. */
    LOST
  }

  private record Last(@Nullable String id, boolean clean) {}

  private final MembershipContext context;
  private @Nullable String stored;
  private boolean isSure;

  public DiskCheck(MembershipContext context) {
    this.context = context;
  }

  /**
   * Runs the check at start-up; may block.
   *
   * @param isBehind whether a record outside the database shows that commits are missing
   */
  public Finding check(boolean isBehind) {
    Last last = context.log.state(STATE).map(DiskCheck::decode).orElse(new Last(null, true));
    Finding finding = SERVER.equals(last.id()) ? Finding.LOST : find(last);
    // After a reboot, a file is expected to lack its unflushed rows.
    if (isBehind && finding != Finding.UNSURE) {
      finding = Finding.LOST;
    }
    if (finding == Finding.SURE) {
      writes();
    } // otherwise the next process must also ask the peers, if this one does not finish the check
    return finding;
  }

  private Finding find(Last last) {
    String now = now();
    String before = last.id();
    if (now == null || before == null || now.equals(before)) {
      return Finding.SURE;
    }
    if (last.clean()) {
      // The copy may have been taken between two runs. Another system is an upgrade or a migration.
      return isSameSystem(before, now) ? Finding.OLDER : Finding.SURE;
    }
    if (before.startsWith(SERVER)) {
      return Finding.CRASHED;
    }
    return now.startsWith(SERVER) || context.settings.flushed() ? Finding.SURE : Finding.UNSURE;
  }

  /** A timeline begins with the identifier that a server shares with its physical copies. */
  private static boolean isSameSystem(String one, String other) {
    int end = one.indexOf('/') + 1;
    return end > 0 && one.regionMatches(0, other, 0, end);
  }

  private @Nullable String now() {
    String timeline = context.log.timeline();
    return timeline == null ? context.settings.bootId() : SERVER + timeline;
  }

  /** Records that the database is complete and writing has begun. Cheap if already recorded. */
  public void writes() {
    isSure = true;
    String now = now();
    if (now != null && !now.equals(stored)) {
      stored = now;
      context.then(
          context.log.putState(STATE, encode(now, false)),
          _ -> {},
          error -> {
            stored = null;
            LOG.warn("cannot store the boot id: {}", error.toString());
          });
    }
  }

  /** Records that the database lost commits, so that the next start detects it on any server. */
  public CompletionStage<Void> lostCommits() {
    isSure = false;
    stored = null;
    return context.log.putState(STATE, encode(SERVER, false));
  }

  /** Records a clean shutdown. */
  public CompletionStage<Void> closing() {
    return isSure
        ? context.log.putState(STATE, encode(now(), true))
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Returns the record for an exact copy of a database, which must not count as a failover.
   *
   * @param timeline that of the original's server; any doubt about the original stays
   */
  static byte[] forCopy(byte[] record, @Nullable String timeline) {
    String written = decode(record).id();
    return (SERVER + timeline).equals(written) ? encode(null, true) : record;
  }

  /** Returns the record for a successor, which inherits no doubts about its predecessor's log. */
  static byte[] forSuccessor(@Nullable String timeline) {
    return encode(timeline == null ? null : SERVER + timeline, false);
  }

  static boolean isClean(byte[] stored) {
    return decode(stored).clean();
  }

  private static byte[] encode(@Nullable String id, boolean clean) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.text(id).flag(clean));
  }

  private static Last decode(byte[] bytes) {
    try {
      return VersionedReader.read(
          "the last boot record",
          FORMAT_VERSION,
          bytes,
          in -> new Last(in.textOrNull(), in.flag()));
    } catch (WireException e) {
      LOG.warn("{}; assuming that the disk lost no commits", e.getMessage());
      return new Last(null, true);
    }
  }
}
