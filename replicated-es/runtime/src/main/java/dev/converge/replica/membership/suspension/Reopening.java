package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * A suspended member's side of reopening its log; see rule 17 in replicated-es/PROOFS.md. The
 * members may finalize anything before the sponsor's record, so the log must not grow between the
 * request and a watermark above that record. Runs on the loop.
 *
 * <table>
 * <caption>Phases</caption>
 * <tr><th>Phase</th><th>Commands</th><th>The local log</th><th>Ends</th></tr>
 * <tr><td>preparing</td><td>refused</td><td>open</td><td>with the request, or without a quorum</td></tr>
 * <tr><td>requested</td><td>refused</td><td>sealed</td><td>with the epoch; survives a crash</td></tr>
 * <tr><td>admitted</td><td>refused</td><td>sealed</td><td>with the watermark above the record</td></tr>
 * </table>
 */
public final class Reopening {
  public static final String STATE = "reopening";
  public static final String TOPIC = "reopen";

  private static final int FORMAT_VERSION = 1;
  private static final int REMEMBERED = 16;
  private static final long NONE = -1;
  private static final Logger LOG = Loggers.of(Reopening.class);

  /**
   * The stored state.
   *
   * @param epoch the one in which this member has asked to reopen its log; -1 for none
   * @param times when it has asked since its last orderly stop, in milliseconds
   */
  public record Request(long epoch, List<Long> times) {
    static final Request NOTHING = new Request(NONE, List.of());

    public byte[] encode() {
      return VersionedWriter.write(
          FORMAT_VERSION, out -> out.number(epoch).list(times, VersionedWriter::number));
    }

    public static Request decode(byte[] bytes) {
      return VersionedReader.read(
          "the request to reopen a log",
          FORMAT_VERSION,
          bytes,
          in -> new Request(in.number(), in.list(VersionedReader::number)));
    }
  }

  private final MembershipContext context;
  private final Epochs epochs;
  private final LogSummary summary;
  private final Runnable changed;
  private Request request;
  private boolean isStored = true;
  private boolean isPreparing;
  private boolean isLeaving;
  private boolean isRaising;

  /** Blocks shortly on the database; {@code changed} is called when writes may resume. */
  public Reopening(MembershipContext context, Epochs epochs, LogSummary summary, Runnable changed) {
    this.context = context;
    this.epochs = epochs;
    this.summary = summary;
    this.changed = changed;
    this.request = context.log.state(STATE).map(Request::decode).orElse(Request.NOTHING);
    seal();
  }

  /** Returns whether commands must be refused. */
  public boolean holdsWrites() {
    return isPreparing || isSealed();
  }

  private boolean isSealed() {
    return isLeaving || isRequested() || isAdmitted();
  }

  private void seal() {
    context.log.seal(isSealed());
  }

  /** Returns whether the members may be reopening the log now, whatever this replica does. */
  public boolean isRequested() {
    return request.epoch() == epochs.set().epoch() && isSuspended();
  }

  private boolean isSuspended() {
    return epochs.roster().suspended().contains(context.self());
  }

  /** Returns whether the log is reopened, but must not grow yet. */
  public boolean isAdmitted() {
    JoinRecord record = summary.reopeningOf(context.self());
    return epochs.isActive()
        && epochs.roster().reopenedIn(context.self()) > 0
        && (summary.lacksReopening(context.self(), epochs.roster())
            || (record != null && context.log.promise().time().compareTo(record.time()) < 0));
  }

  /** Returns whether this suspended member is catching up for its request. */
  public boolean isPreparing() {
    return isPreparing;
  }

  /** Begins or ends the preparation, which depends on a quorum. */
  void prepare(boolean yes) {
    if (isPreparing != yes) {
      isPreparing = yes;
      if (yes) {
        context.link.changed();
      }
      changed.run();
    }
  }

  /** Seals the log and stores the request; returns whether it may be sent now. */
  boolean request() {
    if (!isRequested() && isStored) {
      List<Long> times = new ArrayList<>(request.times());
      if (request.epoch() < epochs.roster().reopenedIn(context.self()) || times.isEmpty()) {
        times.add(context.clock.now().millis());
      }
      store(
          new Request(
              epochs.set().epoch(),
              times.subList(Math.max(0, times.size() - REMEMBERED), times.size())));
    }
    return isRequested() && isStored && !epochs.roster().hasTail(context.log.held());
  }

  private void store(Request next) {
    request = next;
    isStored = false;
    seal();
    context.then(
        // Commits after every write that the seal has not stopped.
        context.log.putState(STATE, next.encode()),
        _ -> {
          isStored = true;
          withdrawIfOvertaken();
          changed.run();
        },
        _ -> context.later(context.settings.retryInterval(), () -> store(request)));
  }

  /**
   * Withdraws a stored request if a write has committed just before it, and made a tail. Such a
   * request was never sent. Call it at the start too, because a crash may have come in between.
   */
  public void withdrawIfOvertaken() {
    if (isRequested() && epochs.roster().hasTail(context.log.held())) {
      store(new Request(NONE, request.times()));
    }
  }

  /** Returns the times of the returns that have followed a failure. */
  List<Long> times() {
    return request.times();
  }

  /** Ends the log for an orderly stop; completes when its last row is committed. */
  public CompletionStage<Void> leave() {
    isLeaving = true;
    request = new Request(request.epoch(), List.of());
    seal();
    return context.log.putState(STATE, request.encode());
  }

  public boolean isLeaving() {
    return isLeaving;
  }

  /** Follows a new epoch or record; call it periodically too. */
  public void advance() {
    ReplicaId self = context.self();
    isPreparing &= isSuspended();
    seal();
    JoinRecord record = summary.reopeningOf(self);
    if (record != null
        && isAdmitted()
        && !summary.lacksReopening(self, epochs.roster())
        && !isRaising) {
      isRaising = true;
      context.clock.observe(record.time());
      context.then(
          context.log.promise(context.clock.now()),
          _ -> {
            isRaising = false;
            LOG.info("{} has reopened its log", self);
            seal();
            changed.run();
          },
          _ -> isRaising = false);
    }
  }
}
