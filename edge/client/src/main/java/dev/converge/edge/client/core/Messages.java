package dev.converge.edge.client.core;

import dev.converge.edge.client.core.value.Self;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Frame;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/** Performs the handshake, and dispatches the frames that a gateway sends. */
final class Messages {
  private Messages() {}

  static void hello(Turn turn) {
    turn.go(Phase.HANDSHAKE);
    turn.expect();
    turn.isStale = false;
    SortedSet<EntityName> names = new TreeSet<>();
    turn.entities.forEach(
        (name, known) -> {
          if (!known.isMatch() && !turn.isInArea(name)) {
            names.add(name);
          }
        });
    int[] pending = {0};
    long[] oldest = {turn.now.wall()};
    turn.queue.forEachOpen(
        (seq, write) -> {
          if (write.status() == Status.PENDING || write.isUnsure()) {
            pending[0]++;
            oldest[0] = Math.min(oldest[0], write.at());
          }
        });
    Self self = turn.self;
    turn.send(
        new Effect.Send(
            turn.link,
            new Frame.Hello(
                Frame.PROTOCOL,
                Frame.PROTOCOL,
                self.device(),
                self.run(),
                self.client(),
                self.types(),
                Filters.of(names, turn.areas, false),
                self.code(),
                turn.now.wall(),
                turn.lastSync,
                pending[0],
                turn.now.wall() - oldest[0],
                self.can(),
                turn.facts.history())));
  }

  /**
   * Sends the device's current subscriptions to the gateway. That needs a new session where an
   * earlier hello could overtake this one, or where the gateway would keep earlier long polls open.
   */
  static void helloAgain(Turn turn, Session session) {
    if (turn.connection.keepsOrder() && session.can(Capabilities.HISTORY)) {
      turn.connection = turn.connection.greeted(turn.counter + 1);
      turn.session = session.polling(0, 0);
      hello(turn);
    } else {
      DeviceSync.begin(turn);
    }
  }

  static void take(Turn turn, List<Frame> frames) {
    if (frames.isEmpty() && (turn.phase == Phase.SYNCING || turn.phase == Phase.HANDSHAKE)) {
      turn.expect(); // a busy gateway is still working on the response
    }
    boolean isNews = frames.stream().anyMatch(Messages::isNews);
    for (Frame frame : frames) {
      if (frame instanceof Frame.Problem problem) {
        if (problem(turn, problem)) {
          return;
        }
      } else if (frame instanceof Frame.Reset reset) {
        Divergence.reset(turn, reset);
        return;
      } else if (Renewal.retries(turn, frame)) {
        return;
      } else if (frame instanceof Frame.Welcome welcome) {
        if (turn.phase == Phase.HANDSHAKE) {
          welcome(turn, welcome);
        }
      } else if (turn.session != null) {
        take(turn, turn.session, frame, isNews);
      }
    }
    Rounds.go(turn);
  }

  private static void welcome(Turn turn, Frame.Welcome welcome) {
    String owner = turn.facts.user();
    if (owner != null && welcome.user() != null && !owner.equals(welcome.user())) {
      DeviceSync.stop(
          turn,
          Frame.Problem.of(
              SyncError.WRONG_USER,
              ("the data on this device belongs to '" + owner + "', but the token belongs to '")
                  + (welcome.user() + "'; sign out first, or use one directory per user")));
      return;
    }
    Session before = turn.session;
    boolean goesOn = before != null && before.welcome().sync().equals(welcome.sync());
    Session session =
        before != null && goesOn
            ? before.welcomed(welcome, turn.now)
            : Session.of(welcome, turn.now);
    turn.session = session;
    turn.facts = turn.facts.welcomed(welcome);
    Health earlier = turn.health;
    turn.health = earlier.welcomed(welcome);
    Removals.denied(turn, welcome);
    Removals.granted(turn, earlier);
    if (turn.startUntil == 0) {
      turn.startUntil = DeviceSync.until(session, turn.now);
    }
    if (!goesOn) {
      Rooms.rejoin(turn, session);
    }
    Asks.resend(turn, false);
    Rounds.start(turn, Objects.requireNonNull(turn.session));
  }

  private static boolean isNews(Frame frame) {
    return frame instanceof Frame.Changes changes
        ? !changes.items().isEmpty()
        : frame instanceof Frame.Peers
            || (frame instanceof Frame.Verdicts verdicts && !verdicts.safe().isEmpty());
  }

  private static void take(Turn turn, Session session, Frame frame, boolean isNews) {
    if (frame instanceof Frame.Verdicts verdicts) {
      if (verdicts.batch() == session.batch()) { // otherwise it is a duplicate, or too late
        Uploads.verdicts(turn, session, verdicts.items());
      }
      Applier.safe(turn, verdicts.safe());
    } else if (frame instanceof Frame.Changes changes) {
      Downloads.changes(turn, changes, isNews);
    } else if (frame instanceof Frame.Have have) {
      Uploads.have(turn, have);
    } else if (frame instanceof Frame.Slow slow) {
      turn.pacing = turn.pacing.slowed(turn.now.steady() + slow.millis(), slow.items());
    } else if (frame instanceof Frame.Peers peers) {
      turn.tell(new News.Peers(new EntityName(peers.type(), peers.id()), peers.peers()));
    } else if (frame instanceof Frame.Answer answer) {
      Asks.answer(turn, answer);
    } else if (frame instanceof Frame.Mark mark) {
      turn.facts = turn.facts.history(mark.history());
      if (mark.now() != 0 && !session.flying().isEmpty()) {
        turn.session = session.timed(mark.now(), turn.now);
      }
    }
  }

  /** Handles a problem frame, and returns whether it ends the session. */
  private static boolean problem(Turn turn, Frame.Problem problem) {
    if (problem.code().equals(Frame.Problem.UNKNOWN_FRAME)) {
      return false;
    }
    if (problem.isFinal()) {
      DeviceSync.stop(turn, problem);
    } else if (problem.code().equals(Frame.Problem.HELLO_FIRST) && turn.failures == 0) {
      turn.failures = 1; // only once: a gateway that loses the session again has failed
      DeviceSync.begin(turn);
    } else {
      DeviceSync.fail(turn, SyncError.of(problem), problem.after());
    }
    return true;
  }
}
