package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.membership.codec.JoinCodec.Response;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.Proposals;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * A member's side of a join: proposes the joiner, writes its join record, and exports the journal
 * to it.
 */
public final class Admissions {
  private static final Logger LOG = Loggers.of(Admissions.class);

  private final MembershipContext context;
  private final Epochs epochs;
  private final Proposals proposals;
  private final LogSummary summary;
  private final Predicate<ReplicaId> isAlive;
  private final PageSizes pageSizes;

  /** The epochs whose records this replica has written, or is writing. */
  private final Set<Long> writing = new HashSet<>();

  /**
   * Creates the handler of joins.
   *
   * @param isAlive whether exactly that incarnation was heard from recently
   */
  public Admissions(
      MembershipContext context,
      Epochs epochs,
      Proposals proposals,
      LogSummary summary,
      Predicate<ReplicaId> isAlive) {
    this.context = context;
    this.epochs = epochs;
    this.proposals = proposals;
    this.summary = summary;
    this.isAlive = isAlive;
    this.pageSizes = new PageSizes(context.settings.pageBytes());
  }

  /** Handles a request to join. */
  public Response asked(ReplicaId joiner, EpochHistory former) {
    if (former.epoch() > 0) {
      epochs.offer(new MembershipInput.Came(joiner, new MembershipMessage.Decided(former)));
    }
    Membership membership = epochs.membership();
    if (membership.retirementOf(joiner) != null) {
      return new Response.TooLate();
    }
    if (!epochs.isActive()) {
      return waits("this node is not a member");
    }
    if (epochs.set().contains(joiner)) {
      return admitted(joiner);
    }
    for (ReplicaId member : epochs.set().members()) {
      if (member.name().equals(joiner.name()) && isAlive.test(member)) {
        return waits(
            "a replica named " + joiner.name() + " is still running; node names must be unique");
      }
    }
    proposals.join(joiner);
    String refusal = proposals.lastRefusal();
    return waits(
        "the join has been proposed" + (refusal.isEmpty() ? "" : "; last rejection: " + refusal));
  }

  private Response waits(String reason) {
    return new Response.Wait(reason, context.log.held(), epochs.base());
  }

  private Response admitted(ReplicaId joiner) {
    JoinRecord record = summary.recordOf(joiner);
    if (record != null) {
      return context.log.held().covers(record.holds())
          ? new Response.Admitted(record, MembershipCodec.durable(epochs.membership().durable()))
          : waits("this node has not yet received all data that the sponsor held");
    }
    return epochs.membership().hasLostSponsor(joiner, context.log.held())
        ? new Response.TooLate()
        : waits("the join record of " + epochs.membership().sponsorOf(joiner) + " has not arrived");
  }

  /**
   * Handles the request of a suspended member's successor, which has no tail in {@code epoch}. A
   * released member is recalled instead, and then needs a copy.
   *
   * @param applied the rows whose join records are in the summary
   */
  public void resume(ReplicaId successor, long epoch, VersionVector applied) {
    ReplicaId seat = epochs.roster().seatOf(successor);
    if (seat == null || epoch != epochs.set().epoch() || !applied.covers(epochs.base())) {
      return;
    }
    if (epochs.roster().isReleased(seat)) {
      proposals.proposeOnce(Change.recall(seat));
    } else if (!seat.equals(successor)) {
      proposals.proposeOnce(Change.replace(seat, successor, context.self()));
    } else if (summary.recordOf(successor) == null
        && epochs.membership().hasLostSponsor(successor, applied)) {
      proposals.proposeOnce(Change.admit(successor, context.self()));
    }
  }

  /** Handles the request of a member that has no tail in {@code epoch} to reopen its log. */
  public void reopen(ReplicaId member, long epoch, VersionVector applied) {
    Membership membership = epochs.membership();
    boolean hasJoined =
        summary.recordOf(member) != null || membership.durable().first().contains(member);
    boolean lacksSponsor =
        epochs.roster().isActive(member)
            && summary.lacksReopening(member, epochs.roster())
            && membership.hasLostSponsor(member, applied);
    if (epoch == epochs.set().epoch()
        && applied.covers(epochs.base())
        && hasJoined
        && (epochs.roster().suspended().contains(member) || lacksSponsor)) {
      proposals.proposeOnce(Change.reopen(member, context.self()));
    }
  }

  /** Writes the join records that this replica owes, also after a crash. */
  public void sponsor() {
    Membership membership = epochs.membership();
    for (ReplicaId joiner : epochs.set().members()) {
      boolean reopens = epochs.roster().reopenedIn(joiner) > 0;
      boolean lacksRecord =
          reopens
              ? summary.lacksReopening(joiner, epochs.roster())
              : summary.recordOf(joiner) == null && !membership.durable().first().contains(joiner);
      EpochChange change = lacksRecord ? membership.admissionOf(joiner) : null;
      if (change != null
          && context.self().equals(membership.sponsorOf(joiner))
          && epochs.isActive()
          && membership.sponsorEndOf(joiner) == null
          && Roster.selfSponsored(change) == null
          && writing.add(change.epoch())) {
        write(change, joiner, reopens);
      }
    }
  }

  private void write(EpochChange change, ReplicaId joiner, boolean reopens) {
    context.then(
        writeRecord(
            context,
            change,
            reopens ? MembershipCodec::reopeningRecord : MembershipCodec::joinRecord),
        row ->
            LOG.info(
                "{} is {}; its join record is row {} of this log",
                joiner,
                reopens ? "returning" : "joining",
                row.lsn()),
        error -> {
          LOG.warn("cannot write the join record for {} yet: {}", joiner, error.toString());
          context.later(context.settings.patience(), () -> writing.remove(change.epoch()));
        });
  }

  /** Appends the join record of a change to the local log. */
  public static CompletionStage<LogRow> writeRecord(MembershipContext context, EpochChange change) {
    return writeRecord(context, change, MembershipCodec::joinRecord);
  }

  private static CompletionStage<LogRow> writeRecord(
      MembershipContext context, EpochChange change, Function<JoinRecord, byte[]> encode) {
    return context.log.append((promise, held) -> {
      context.clock.observe(promise.time());
      return new LogEntry.Join(
          encode.apply(JoinRecord.write(change, promise, context.clock.now(), held)));
    });
  }

  /** Returns a page of the journal for an admitted or suspended replica. */
  public CompletionStage<byte[]> export(ReplicaId joiner, byte[] request) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    if (epochs.roster().seatOf(joiner) == null) {
      response.completeExceptionally(new MembershipException(joiner + " is not a member"));
      return response;
    }
    byte[] cursor = JoinCodec.readCursor(request);
    int bytes = pageSizes.next(joiner, cursor.length == 0, context.nanos());
    context.blocking(() -> {
      try {
        response.complete(JoinCodec.page(context.log.exportPage(cursor, bytes)));
      } catch (RuntimeException e) {
        response.completeExceptionally(e);
      }
    });
    return response;
  }

  /**
   * Accepts rows of the current epoch's base, supplied from a retired incarnation's database.
   *
   * @return the log positions that are stored afterwards
   */
  public CompletionStage<VersionVector> storeFormerRows(List<LogRow> rows) {
    List<LogRow> next = new ArrayList<>();
    VersionVector held = context.log.held();
    VersionVector base = epochs.base();
    for (LogRow row : rows) {
      if (row.lsn() == held.get(row.origin()) + 1
          && row.lsn() <= base.get(row.origin())
          && held.covers(row.after())
          && epochs.mayStore(row.origin(), row.lsn())) {
        next.add(row);
        held = held.with(row.origin(), row.lsn());
      }
    }
    return next.isEmpty()
        ? CompletableFuture.completedFuture(context.log.held())
        : context.log.store(next).thenApply(_ -> context.log.held());
  }
}
