package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.membership.codec.JoinCodec.Response;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.PeerSets;
import dev.converge.replica.membership.state.SetName;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The procedure for joining an existing set: asks one peer after another until one has this
 * replica's join record and exports all its data.
 */
public final class Joining {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int MAX_ROWS = 1_000;
  private static final Logger LOG = Loggers.of(Joining.class);

  /** A listener for the outcome of the join. */
  public interface Listener {
    /** Signals that the import is stored and this replica is a member. */
    void joined(JoinRecord record, Membership.Durable membership, LogSummary summary);

    /** Signals that this incarnation can never be admitted. */
    void tooLate();
  }

  private final MembershipContext context;
  private final Listener listener;
  private final List<ReplicaLog> formerLogs;
  private final Supplier<Map<String, String>> addresses;
  private final PeerSets sets;

  /** The longest history that a former incarnation knows of each set. */
  private final Map<SetName, EpochHistory> former;

  private int turn;
  private @Nullable JournalCopy copy;
  private String status = "no peer has been contacted yet";

  public Joining(
      MembershipContext context,
      List<ReplicaLog> formerLogs,
      Map<SetName, EpochHistory> former,
      PeerSets sets,
      Supplier<Map<String, String>> addresses,
      Listener listener) {
    this.context = context;
    this.formerLogs = formerLogs;
    this.former = former;
    this.sets = sets;
    this.addresses = addresses;
    this.listener = listener;
  }

  public void start() {
    ask();
  }

  /** Describes the progress of the join. */
  public String status() {
    return copy == null ? status : copy.progress();
  }

  private void again() {
    copy = null;
    context.laterAbout(context.settings.retryInterval().multipliedBy(2), this::ask);
  }

  private void ask() {
    List<String> reachable = new ArrayList<>();
    for (String peer : context.link.peers()) {
      if (context.link.isReachable(peer) && !sets.isForeign(peer)) {
        reachable.add(peer);
      }
    }
    if (reachable.isEmpty()) {
      status = "no peer is reachable";
      again();
      return;
    }
    String peer = reachable.get(Math.floorMod(turn++, reachable.size()));
    // The decisions of one set mean nothing in another.
    EpochHistory changes = former.getOrDefault(sets.setOf(peer), EpochHistory.NONE);
    byte[] request = new JoinCodec.Request(changes, addresses.get()).encode();
    context.then(
        context.link.ask(peer, JoinCodec.JOIN, request, LIMIT),
        response -> onResponse(peer, response),
        error -> {
          status = peer + " did not respond: " + error.getMessage();
          again();
        });
  }

  private void onResponse(String peer, byte[] bytes) {
    try {
      Response response = Response.decode(bytes);
      if (response instanceof Response.Admitted admitted) {
        admitted(peer, admitted);
      } else if (response instanceof Response.Wait wait) {
        status = peer + " reports: " + wait.reason();
        sendFormerRows(peer, wait);
        again();
      } else {
        listener.tooLate();
      }
    } catch (WireException e) {
      status = peer + " sent a response that this node cannot decode: " + e.getMessage();
      again();
    }
  }

  /**
   * Sends rows that only a former incarnation has, which the members may need before they can admit
   * this one.
   */
  private void sendFormerRows(String peer, Response.Wait wait) {
    if (formerLogs.isEmpty() || wait.held().covers(wait.base())) {
      return;
    }
    context.blocking(() -> {
      List<LogRow> rows = new ArrayList<>();
      for (ReplicaLog formerLog : formerLogs) {
        wait.base()
            .forEach((origin, lsn) -> {
              long from = wait.held().get(origin);
              if (lsn > from && formerLog.held().get(origin) > from) {
                rows.addAll(formerLog.log(origin, from, MAX_ROWS, context.settings.pageBytes()));
              }
            });
      }
      if (!rows.isEmpty()) {
        context.run(() ->
            context.then(
                context.link.ask(peer, JoinCodec.FORMER, JoinCodec.rows(rows), LIMIT),
                _ -> LOG.info("{} accepted the rows of a former incarnation", peer),
                error ->
                    LOG.info(
                        "{} did not accept the rows of a former incarnation: {}",
                        peer,
                        error.toString())));
      }
    });
  }

  private void admitted(String peer, Response.Admitted admitted) {
    JoinRecord record = admitted.record();
    if (!record.joiner().equals(context.self()) || copy != null) {
      again();
      return;
    }

    Membership.Durable sponsor = MembershipCodec.durable(admitted.membership());
    LOG.info("{} was admitted by {} and is copying its data", context.self(), peer);
    copy = new JournalCopy(context, peer, context.log);
    context.then(copy.start(), held -> end(new Import(peer, record, sponsor), held), this::failed);
  }

  private record Import(String peer, JoinRecord record, Membership.Durable sponsor) {}

  private void failed(Throwable error) {
    if (context.log.held().get(context.self()) > 0) {
      // A command committed after writes were stopped; the next incarnation recovers it.
      listener.tooLate();
      return;
    }
    status = "copying a member's data failed and will be restarted: " + error.getMessage();
    LOG.warn("{}: {}", context.self(), status);
    again();
  }

  private void end(Import from, VersionVector held) {
    ReplicaId self = context.self();
    if (held.get(self) > 0) {
      // This incarnation has joined and written before, and the database has lost those commits.
      listener.tooLate();
      return;
    }
    if (!held.covers(from.record().holds())) {
      failed(
          new MembershipException(from.peer() + " sent less data than the join record requires"));
      return;
    }
    Membership.Durable membership =
        Membership.joining(self, Membership.of(from.sponsor()), held).durable();
    Map<String, byte[]> states = Map.of(Epochs.STATE, MembershipCodec.durable(membership));
    context.clock.observe(from.record().time());
    context.then(
        // The watermark comes first, so that a command in flight commits before it or not at all.
        context
            .log
            .promise(from.record().time())
            .thenCompose(_ -> context.log.importEnd(held, states)),
        _ -> joined(from.record(), membership),
        this::failed);
  }

  private void joined(JoinRecord record, Membership.Durable membership) {
    context.blocking(() -> {
      LogSummary summary = new LogSummary();
      try {
        summary.load(context.log);
      } catch (JournalException | WireException e) {
        LOG.warn("cannot read the copied data yet: {}", e.toString());
        context.run(() ->
            context.later(context.settings.retryInterval(), () -> joined(record, membership)));
        return;
      }
      context.run(() -> listener.joined(record, membership, summary));
    });
  }
}
