package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Parts;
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
  static boolean isLarge(SyncStep step, Queued write) {
    return (write.size() >= Parts.THRESHOLD
            || step.pacing.up().isTooSlowFor(write.size())
            || isInPieces(step, write))
        && step.queue.position(write) == null;
  }

  private static boolean isInPieces(SyncStep step, Queued write) {
    Transfers.Large large = step.transfers.large();
    return large != null && large.seq() == write.seq();
  }

  static void send(SyncStep step, Session session, List<Queued> batch) {
    step.expect();
    step.pacing = step.pacing.up(step.pacing.up().sent(step.now));
    Queued first = batch.get(0);
    Transfers.Large large = step.transfers.large();
    if (!isLarge(step, first)) {
      if (large != null) {
        step.transfers =
            step.transfers.large(
                new Transfers.Large(large.seq(), 0, large.upTo(), large.isWhole(), false));
      }
      writes(step, session, batch);
    } else if (large == null || large.seq() != first.seq()) {
      piece(step, first, -1, 0);
    } else if (!large.isWhole()) {
      piece(
          step,
          first,
          large.upTo(),
          Math.min(
              Math.min(PIECE, step.pacing.up().size()), session.welcome().limits().message() / 2));
    } else {
      writes(step, session, batch);
    }
  }

  private static void piece(SyncStep step, Queued write, int at, int length) {
    long ask = ++step.counter;
    step.transfers = step.transfers.large(new Transfers.Large(write.seq(), ask, at, false, false));
    step.send(new Effect.SendPart(step.link, ask, write.seq(), Math.max(0, at), length));
  }

  static void have(SyncStep step, Frame.Have have) {
    Transfers.Large large = step.transfers.large();
    if (large == null || large.ask() != have.ask()) {
      return;
    }
    boolean isWhole = have.upTo() >= have.size();
    int gained = large.upTo() < 0 ? 0 : have.upTo() - large.upTo();
    step.pacing = step.pacing.up(step.pacing.up().responded(step.now, gained));
    step.transfers =
        step.transfers.large(new Transfers.Large(large.seq(), 0, have.upTo(), isWhole, !isWhole));
    Queued write = step.queue.get(large.seq());
    if (large.upTo() > 0 && gained > 0) {
      step.failures = 0;
    } else if (large.upTo() >= 0 && gained <= 0 && !isWhole && write != null) {
      step.put(
          ResponseHandler.postponed(step, write, 0, "the gateway has lost the uploaded chunks"));
    }
  }

  private static void writes(SyncStep step, Session session, List<Queued> batch) {
    long until = DeviceSync.until(session, step.now);
    Map<EntityName, List<Queued>> byEntity = new HashMap<>();
    List<Effect.Draft> drafts = new ArrayList<>();
    PersistentMap<Long, Long> inFlight = PersistentMap.empty();
    for (Queued queued : batch) {
      Queued write =
          queued.isUnsure() && queued.tried() < step.startUntil
              ? queued.tried(step.startUntil)
              : queued;
      DeviceClock made = DeviceClock.of(write, step.self.run(), session, step.now);
      List<WriteName> own =
          own(write, byEntity.computeIfAbsent(write.entity(), step.queue::of), inFlight);
      drafts.add(
          new Effect.Draft(
              write,
              own,
              made.at(),
              made.how(),
              isInPieces(step, write),
              step.queue.position(write)));
      inFlight = inFlight.put(write.seq(), write.tried());
    }
    drafts.forEach(draft -> step.put(draft.write().sent(until, step.now.wall())));
    step.session = session.sent(++step.counter, inFlight);
    step.pacing = step.pacing.slowed(Long.MIN_VALUE, 0);
    step.transfers = step.transfers.uploaded(step.transfers.uploaded() + batch.size());
    step.transfers = step.transfers.held(step.transfers.held().sending(batch));
    step.send(new Effect.SendWrites(step.link, step.counter, until, drafts, Groups.token(step)));
  }

  /**
   * Finds {@link dev.converge.edge.protocol.internal.WriteItem#own} among the writes to the same
   * entity. A name also stands for the lower numbers of its run.
   */
  private static List<WriteName> own(
      Queued write, List<Queued> same, PersistentMap<Long, Long> batch) {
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
        highest.putIfAbsent(name.run(), name.number());
      }
    }
    Collections.reverse(own);
    return own;
  }

  /** Applies the verdicts of the batch in flight. */
  static void verdicts(SyncStep step, Session session, List<Verdict> verdicts) {
    int size = 0;
    Set<Long> refused = new HashSet<>();
    Set<List<Object>> unmet = new HashSet<>();
    for (Verdict verdict : verdicts) {
      Queued write = step.queue.find(verdict.name());
      if (write == null || !session.inFlight().containsKey(write.seq())) {
        continue;
      }
      ResponseHandler.verdict(step, verdict);
      if (verdict.place() != null && session.early().contains(write.seq())) {
        ResponseHandler.safe(step, List.of(write.name()));
      }
      step.schedule = step.schedule.disconnects(0);
      if (write.place() == null && step.isVerified(write)) {
        step.pacing = step.pacing.suspects(0);
      }
      step.transfers = step.transfers.unskip(write.entity());
      if (isInPieces(step, write)) {
        step.transfers = step.transfers.large(null);
      } else {
        size += write.size();
      }
      if (verdict.is() == Verdict.Is.REFUSED) {
        refused.add(write.seq());
      } else if (ResponseHandler.lacksOwn(verdict)
          && unmet.add(List.of(write.entity(), write.seen()))) {
        resendEarlier(step, write);
      }
    }
    if (size > 0) {
      step.pacing = step.pacing.up(step.pacing.up().responded(step.now, size));
    }
    Dependencies.refuseWith(step, refused);
  }

  private static void resendEarlier(SyncStep step, Queued write) {
    for (Queued other : step.queue.of(write.entity())) {
      if (other.seq() < write.seq() && other.isBeyond(write.seen())) {
        step.put(other.notSafe());
        step.session = step.session == null ? null : step.session.lacking(other.seq());
      }
    }
  }

  /**
   * Requeues a batch that the shell could not send, and refuses the writes that caused the failure.
   */
  static void unsendable(SyncStep step, Map<Long, String> reasons) {
    Session session = step.session;
    if (session == null) {
      return;
    }
    session
        .inFlight()
        .forEach((seq, tried) -> {
          Queued write = Objects.requireNonNull(step.queue.get(seq)).notTaken(tried);
          String why = reasons.get(seq);
          step.put(why == null ? write : write.left(Status.REFUSED, SyncError.UNREADABLE, why));
        });
    step.session = session.sent(0, PersistentMap.empty());
    step.transfers = step.transfers.large(null);
    SyncRound.count(step, 0, 0, 0, reasons.size());
    Dependencies.refuseWith(step, reasons.keySet());
    SyncRound.go(step);
  }

  /**
   * Isolates the write for which a gateway or a proxy rejects whole messages: halves the batch, and
   * lets others pass a write that was rejected alone.
   *
   * @param resumeAt when the next session begins
   */
  static void rejected(
      SyncStep step, PersistentMap<Long, Long> batch, SyncError error, long resumeAt) {
    Long any = batch.findKey((seq, tried) -> true);
    Queued sent = any == null ? null : step.queue.get(any);
    List<Queued> unit = sent == null ? List.of() : step.queue.unit(sent);
    Queued write =
        unit.stream().filter(it -> !it.isDone() && it.place() == null).findFirst().orElse(null);
    if (write == null || batch.size() > unit.size()) {
      step.pacing = step.pacing.suspects(Math.max(1, batch.size() / 2));
    } else if (write.tries() + 1 >= step.settings.maxTries()) {
      step.put(write.left(Status.ASKED, error.code(), error.message()));
    } else {
      long pause = step.settings.backoff(write.tries() + 1, step.now.chance());
      step.put(write.later(resumeAt + pause, write.tries() + 1, error.message()));
    }
  }
}
