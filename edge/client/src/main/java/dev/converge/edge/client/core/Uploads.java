package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Parts;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Sends batches of writes, and large commands in pieces, and processes the responses. */
final class Uploads {
  /** The most bytes of a large command that must be resent after a lost connection. */
  private static final int PIECE = 32 << 10;

  private Uploads() {}

  /** Returns whether a command is sent in pieces, which have no deadline. */
  static boolean isLarge(Turn turn, Session session, Queued write) {
    return (write.size() >= Parts.THRESHOLD
            || turn.pacing.up().isTooSlowFor(write.size())
            || isInPieces(turn, write))
        && session.can(Capabilities.PARTS);
  }

  private static boolean isInPieces(Turn turn, Queued write) {
    Transfers.Large large = turn.transfers.large();
    return large != null && large.seq() == write.seq();
  }

  static void send(Turn turn, Session session, List<Queued> batch) {
    turn.expect();
    turn.pacing = turn.pacing.up(turn.pacing.up().sent(turn.now));
    Queued first = batch.get(0);
    Transfers.Large large = turn.transfers.large();
    if (!isLarge(turn, session, first)) {
      if (large != null) {
        turn.transfers =
            turn.transfers.large(
                new Transfers.Large(large.seq(), 0, large.upTo(), large.isWhole(), false));
      }
      writes(turn, session, batch);
    } else if (large == null || large.seq() != first.seq()) {
      piece(turn, first, -1, 0);
    } else if (!large.isWhole()) {
      piece(
          turn,
          first,
          large.upTo(),
          Math.min(
              Math.min(PIECE, turn.pacing.up().size()), session.welcome().limits().message() / 2));
    } else {
      writes(turn, session, batch);
    }
  }

  private static void piece(Turn turn, Queued write, int at, int length) {
    long ask = ++turn.counter;
    turn.transfers = turn.transfers.large(new Transfers.Large(write.seq(), ask, at, false, false));
    turn.send(new Effect.SendPart(turn.link, ask, write.seq(), Math.max(0, at), length));
  }

  static void have(Turn turn, Frame.Have have) {
    Transfers.Large large = turn.transfers.large();
    if (large == null || large.ask() != have.ask()) {
      return;
    }
    boolean isWhole = have.upTo() >= have.size();
    int gained = large.upTo() < 0 ? 0 : have.upTo() - large.upTo();
    turn.pacing = turn.pacing.up(turn.pacing.up().answered(turn.now, gained));
    turn.transfers =
        turn.transfers.large(new Transfers.Large(large.seq(), 0, have.upTo(), isWhole, !isWhole));
    Queued write = turn.queue.get(large.seq());
    if (large.upTo() > 0 && gained > 0) {
      turn.failures = 0;
    } else if (large.upTo() >= 0 && gained <= 0 && !isWhole && write != null) {
      turn.put(Applier.postponed(turn, write, 0, "the gateway has lost the uploaded chunks"));
    }
  }

  private static void writes(Turn turn, Session session, List<Queued> batch) {
    long until = DeviceSync.until(session, turn.now);
    Map<EntityName, List<Queued>> byEntity = new HashMap<>();
    List<Effect.Draft> drafts = new ArrayList<>();
    PersistentMap<Long, Long> flying = PersistentMap.empty();
    for (Queued queued : batch) {
      Queued write =
          queued.isUnsure() && queued.tried() < turn.startUntil
              ? queued.tried(turn.startUntil)
              : queued;
      DeviceClock made = DeviceClock.of(write, turn.self.run(), session, turn.now);
      List<WriteName> own =
          own(
              write,
              byEntity.computeIfAbsent(write.entity(), turn.queue::of),
              flying,
              session.can(Capabilities.RUNS));
      drafts.add(new Effect.Draft(write, own, made.at(), made.how(), isInPieces(turn, write)));
      flying = flying.put(write.seq(), write.tried());
    }
    drafts.forEach(draft -> turn.put(draft.write().sent(until, turn.now.wall())));
    turn.session = session.sent(++turn.counter, flying);
    turn.pacing = turn.pacing.slowed(Long.MIN_VALUE, 0);
    turn.transfers = turn.transfers.uploaded(turn.transfers.uploaded() + batch.size());
    turn.send(new Effect.SendWrites(turn.link, turn.counter, until, drafts, Groups.token(turn)));
  }

  /**
   * Finds {@link dev.converge.edge.protocol.WriteItem#own} among the writes to the same entity.
   *
   * @param byRuns whether a name also stands for the lower numbers of its run
   */
  private static List<WriteName> own(
      Queued write, List<Queued> same, PersistentMap<Long, Long> batch, boolean byRuns) {
    List<WriteName> own = new ArrayList<>();
    // A renamed write has a higher number than later writes, so their names do not cover it.
    Map<String, Long> highest = new HashMap<>();
    for (int i = Collections.binarySearch(same, write, Comparator.comparingLong(Queued::seq)) - 1;
        i >= 0;
        i--) {
      Queued other = same.get(i);
      WriteName name = other.name();
      if (name.number() > highest.getOrDefault(name.run(), 0L) && other.isBeyond(write.seen())) {
        own.add(name);
        // After a reset a write may be made from less than its predecessor, and then names more.
        if (batch.containsKey(other.seq()) && write.seen().covers(other.seen())) {
          break; // which names those before it
        }
        if (byRuns) {
          highest.putIfAbsent(name.run(), name.number());
        }
      }
    }
    Collections.reverse(own);
    return own;
  }

  /** Applies the verdicts of the batch in flight. */
  static void verdicts(Turn turn, Session session, List<Verdict> verdicts) {
    int size = 0;
    Set<Long> refused = new HashSet<>();
    Set<List<Object>> unmet = new HashSet<>();
    for (Verdict verdict : verdicts) {
      Queued write = turn.queue.find(verdict.name());
      if (write == null || !session.flying().containsKey(write.seq())) {
        continue;
      }
      Applier.verdict(turn, verdict);
      if (verdict.place() != null && session.early().contains(write.seq())) {
        Applier.safe(turn, List.of(write.name()));
      }
      turn.schedule = turn.schedule.cuts(0);
      if (write.place() == null && turn.isVerified(write)) {
        turn.pacing = turn.pacing.suspects(0);
      }
      turn.transfers = turn.transfers.unskip(write.entity());
      if (isInPieces(turn, write)) {
        turn.transfers = turn.transfers.large(null);
      } else {
        size += write.size();
      }
      if (verdict.is() == Verdict.Is.REFUSED) {
        refused.add(write.seq());
      } else if (Applier.lacksOwn(verdict) && unmet.add(List.of(write.entity(), write.seen()))) {
        resendEarlier(turn, write);
      }
    }
    if (size > 0) {
      turn.pacing = turn.pacing.up(turn.pacing.up().answered(turn.now, size));
    }
    Dependencies.refuseWith(turn, refused);
  }

  private static void resendEarlier(Turn turn, Queued write) {
    for (Queued other : turn.queue.of(write.entity())) {
      if (other.seq() < write.seq() && other.isBeyond(write.seen())) {
        turn.put(other.notSafe());
        turn.session = turn.session == null ? null : turn.session.lacking(other.seq());
      }
    }
  }

  /**
   * Requeues a batch that the shell could not send, and refuses the writes that caused the failure.
   */
  static void unsendable(Turn turn, Map<Long, String> reasons) {
    Session session = turn.session;
    if (session == null) {
      return;
    }
    session
        .flying()
        .forEach(
            (seq, tried) -> {
              Queued write = Objects.requireNonNull(turn.queue.get(seq)).notTaken(tried);
              String why = reasons.get(seq);
              turn.put(why == null ? write : write.left(Status.REFUSED, SyncError.UNREADABLE, why));
            });
    turn.session = session.sent(0, PersistentMap.empty());
    turn.transfers = turn.transfers.large(null);
    Rounds.count(turn, 0, 0, 0, reasons.size());
    Dependencies.refuseWith(turn, reasons.keySet());
    Rounds.go(turn);
  }

  /**
   * Isolates the write for which a gateway or a proxy rejects whole messages: halves the batch, and
   * lets others pass a write that was rejected alone.
   *
   * @param resumeAt when the next session begins
   */
  static void rejected(Turn turn, PersistentMap<Long, Long> batch, SyncError error, long resumeAt) {
    Long only = batch.size() == 1 ? batch.onlyKey() : null;
    Queued write = only == null ? null : turn.queue.get(only);
    if (write == null || write.isDone() || write.place() != null) {
      turn.pacing = turn.pacing.suspects(Math.max(1, batch.size() / 2));
    } else if (write.tries() + 1 >= turn.settings.maxTries()) {
      turn.put(write.left(Status.ASKED, error.code(), error.message()));
    } else {
      long pause = turn.settings.backoff(write.tries() + 1, turn.now.chance());
      turn.put(write.later(resumeAt + pause, write.tries() + 1, error.message()));
    }
  }
}
