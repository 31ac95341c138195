package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Frame;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The handling of messages between device and gateway, other than writes. */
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
                self.can())));
  }

  static void take(Turn turn, List<Frame> frames) {
    if (frames.isEmpty() && (turn.phase == Phase.SYNCING || turn.phase == Phase.HANDSHAKE)) {
      turn.expect(); // a busy gateway is still working on the answer
    }
    boolean isNews = frames.stream().anyMatch(Messages::isNews);
    for (Frame frame : frames) {
      if (frame instanceof Frame.Problem problem) {
        if (problem(turn, problem)) {
          return;
        }
      } else if (frame instanceof Frame.Welcome welcome) {
        if (turn.phase == Phase.HANDSHAKE) {
          Session session = Session.of(welcome, turn.now);
          Rounds.leaveOld(turn, session);
          if (turn.startUntil == 0) {
            turn.startUntil = DeviceSync.until(session, turn.now);
          }
          Rooms.rejoin(turn, session);
          turn.asks.forEach((number, ask) -> Requests.send(turn, ask));
          Rounds.start(turn, session);
        }
      } else if (turn.session != null) {
        take(turn, turn.session, frame, isNews);
      }
    }
    Rounds.go(turn);
  }

  private static boolean isNews(Frame frame) {
    return frame instanceof Frame.Changes changes
        ? !changes.items().isEmpty()
        : frame instanceof Frame.Peers
            || (frame instanceof Frame.Verdicts verdicts && !verdicts.safe().isEmpty());
  }

  private static void take(Turn turn, Session session, Frame frame, boolean isNews) {
    if (frame instanceof Frame.Verdicts verdicts) {
      if (verdicts.batch() == session.batch()) { // else it comes again, or too late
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
      answer(turn, answer);
    }
  }

  private static void answer(Turn turn, Frame.Answer answer) {
    Input.Ask ask = turn.asks.get(answer.ask());
    if (ask == null) {
      return;
    }
    turn.asks = turn.asks.remove(answer.ask());
    if (answer.item() != null) {
      Known before = turn.entities.get(ask.entity());
      Applier.state(turn, answer.item(), 0);
      Known now = turn.entities.get(ask.entity());
      if (before != null && before.isBehind() && now != null) {
        // Others may have something that this gateway lacks, and that the checkpoint covers.
        turn.behind(ask.entity(), now);
      }
    }
    String problem = answer.problem() == null ? null : answer.problem().detail();
    turn.tell(new News.Answered(answer.ask(), answer.item(), problem));
  }

  /** Returns whether that ends the session. */
  private static boolean problem(Turn turn, Frame.Problem problem) {
    if (problem.code().equals(Frame.Problem.UNKNOWN_FRAME)) {
      return false;
    }
    if (problem.isFinal()) {
      DeviceSync.stop(turn, problem);
    } else if (problem.code().equals(Frame.Problem.HELLO_FIRST) && turn.failures == 0) {
      turn.failures = 1; // once: a gateway that forgets at once is no gateway
      DeviceSync.begin(turn);
    } else {
      DeviceSync.fail(turn, problem.code() + ": " + problem.detail(), problem.after());
    }
    return true;
  }
}
