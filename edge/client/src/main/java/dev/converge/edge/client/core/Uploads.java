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
import java.util.Set;

/** The way up: batches of writes, large commands in pieces, and the answers to both. */
final class Uploads {
  /** The most that a lost connection can cost of a large command. */
  private static final int PIECE = 32 << 10;

  private Uploads() {}

  /** Tells whether a command goes in pieces. */
  static boolean isLarge(Queued write, Session session) {
    return write.size() >= Parts.THRESHOLD && session.can(Capabilities.PARTS);
  }

  static void send(Turn turn, Session session, List<Queued> batch) {
    turn.expect();
    turn.pacing = turn.pacing.up(turn.pacing.up().sent(turn.now));
    Queued first = batch.get(0);
    Transfers.Large large = turn.transfers.large();
    if (!isLarge(first, session)) {
      writes(turn, session, batch);
    } else if (large == null || large.seq() != first.seq()) {
      piece(turn, first, 0, 0);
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
    turn.transfers = turn.transfers.large(new Transfers.Large(write.seq(), ask, at, false));
    turn.send(new Effect.SendPart(turn.link, ask, write.seq(), at, length));
  }

  static void have(Turn turn, Frame.Have have) {
    Transfers.Large large = turn.transfers.large();
    if (large != null && large.ask() == have.ask()) {
      turn.pacing = turn.pacing.up(turn.pacing.up().answered(turn.now, have.upTo() - large.upTo()));
      turn.transfers =
          turn.transfers.large(
              new Transfers.Large(large.seq(), 0, have.upTo(), have.upTo() >= have.size()));
      if (large.upTo() > 0 && have.upTo() > large.upTo()) {
        turn.failures = 0;
      }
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
          own(write, byEntity.computeIfAbsent(write.entity(), turn.queue::of), flying);
      drafts.add(new Effect.Draft(write, own, made.at(), made.how(), isLarge(write, session)));
      flying = flying.put(write.seq(), write.tried());
    }
    drafts.forEach(draft -> turn.put(draft.write().sent(until, turn.now.wall())));
    turn.session = session.sent(++turn.counter, flying);
    turn.pacing = turn.pacing.slowed(Long.MIN_VALUE, 0);
    turn.transfers = turn.transfers.uploaded(turn.transfers.uploaded() + batch.size());
    turn.send(new Effect.SendWrites(turn.link, turn.counter, until, drafts));
  }

  /** Finds {@link dev.converge.edge.protocol.WriteItem#own} among the writes to the same entity. */
  private static List<WriteName> own(
      Queued write, List<Queued> same, PersistentMap<Long, Long> batch) {
    List<WriteName> own = new ArrayList<>();
    for (int i = Collections.binarySearch(same, write, Comparator.comparingLong(Queued::seq)) - 1;
        i >= 0;
        i--) {
      Queued other = same.get(i);
      if (other.isBeyond(write.seen())) {
        own.add(other.name());
        if (batch.containsKey(other.seq())) {
          break; // which names those before it
        }
      }
    }
    Collections.reverse(own);
    return own;
  }

  /** Takes the verdicts of the batch under way. */
  static void verdicts(Turn turn, Session session, List<Verdict> verdicts) {
    int size = 0;
    Set<Long> refused = new HashSet<>();
    for (Verdict verdict : verdicts) {
      Queued write = turn.queue.find(verdict.name());
      if (write == null || !session.flying().containsKey(write.seq())) {
        continue;
      }
      Applier.verdict(turn, verdict);
      turn.transfers = turn.transfers.unskip(write.entity());
      if (isLarge(write, session)) {
        turn.transfers = turn.transfers.large(null);
      } else {
        size += write.size();
      }
      if (verdict.is() == Verdict.Is.REFUSED) {
        refused.add(write.seq());
      }
    }
    if (size > 0) {
      turn.pacing = turn.pacing.up(turn.pacing.up().answered(turn.now, size));
    }
    Dependencies.refuseWith(turn, refused);
  }
}
