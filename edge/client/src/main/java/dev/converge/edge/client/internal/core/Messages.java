package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Performs the handshake, and dispatches the frames that a gateway sends. */
final class Messages {
  private Messages() {}

  static void hello(SyncStep step) {
    Set<String> can = new HashSet<>(Capabilities.DEVICE);
    can.addAll(step.self.can());
    if (can.contains(Capabilities.LOST) && !step.queue.isEmpty()) {
      can.add(Capabilities.KEPT);
    }
    step.go(Phase.HANDSHAKE);
    step.expect();
    step.isStale = false;
    step.connection = step.connection.withRanges(step.ranges);
    SortedSet<EntityName> names = new TreeSet<>();
    step.entities.forEach((name, tracked) -> {
      if (!tracked.isMatch() && !step.isInRange(name)) {
        names.add(name);
      }
    });
    int[] pending = {0};
    long[] oldest = {step.now.wall()};
    step.queue.forEachOpen((seq, write) -> {
      if (write.status() == Status.PENDING || write.isUnsure()) {
        pending[0]++;
        oldest[0] = Math.min(oldest[0], write.at());
      }
    });
    DeviceIdentity self = step.self;
    step.send(
        new Effect.Send(
            step.link,
            new Frame.Hello(
                Frame.PROTOCOL,
                Frame.PROTOCOL,
                self.device(),
                self.run(),
                self.client(),
                self.types(),
                Filters.of(names, step.ranges, false),
                self.code(),
                step.now.wall(),
                step.lastSync,
                pending[0],
                step.now.wall() - oldest[0],
                can,
                step.facts.history())));
  }

  /**
   * Sends the device's current subscriptions to the gateway. That needs a new session where an
   * earlier hello could overtake this one.
   */
  static void helloAgain(SyncStep step, Session session) {
    if (step.connection.keepsOrder()) {
      step.connection = step.connection.afterHello(step.counter + 1);
      step.session = session.polling(0, 0);
      hello(step);
    } else {
      DeviceSync.begin(step);
    }
  }

  static void take(SyncStep step, List<Frame> frames) {
    if (frames.isEmpty() && (step.phase == Phase.SYNCING || step.phase == Phase.HANDSHAKE)) {
      step.expect(); // a busy gateway is still working on the response
    }
    boolean hasChanges = frames.stream().anyMatch(Messages::hasChanges);
    for (Frame frame : frames) {
      if (frame instanceof Frame.Problem problem) {
        if (problem(step, problem)) {
          return;
        }
      } else if (frame instanceof Frame.Reset reset) {
        Divergence.reset(step, reset);
        return;
      } else if (TokenRenewal.retries(step, frame)) {
        return;
      } else if (frame instanceof Frame.Welcome welcome) {
        if (step.phase == Phase.HANDSHAKE) {
          welcome(step, welcome);
        }
      } else if (step.session != null) {
        take(step, step.session, frame, hasChanges);
      }
    }
    SyncRound.go(step);
  }

  private static void welcome(SyncStep step, Frame.Welcome welcome) {
    String missing = Capabilities.missing(Capabilities.GATEWAY, welcome.can());
    if (!missing.isEmpty()) {
      DeviceSync.stop(
          step,
          Frame.Problem.of(
              Frame.Problem.UPGRADE_REQUIRED,
              "The servers are older than this application: they do not support "
                  + missing
                  + ". Your changes are kept until the servers are upgraded."));
      return;
    }
    String owner = step.facts.user();
    if (owner != null && welcome.user() != null && !owner.equals(welcome.user())) {
      DeviceSync.stop(
          step,
          Frame.Problem.of(
              SyncError.WRONG_USER,
              ("the data on this device belongs to '" + owner + "', but the token belongs to '")
                  + (welcome.user() + "'; sign out first, or use one directory per user")));
      return;
    }
    Session before = step.session;
    boolean isSameSession = before != null && before.welcome().sync().equals(welcome.sync());
    Session session =
        before != null && isSameSession
            ? before.welcomed(welcome, step.now)
            : Session.of(welcome, step.now);
    step.session = session;
    step.facts = step.facts.welcomed(welcome);
    Health earlier = step.health;
    step.health = earlier.welcomed(welcome);
    Removals.denied(step, welcome);
    Removals.granted(step, earlier);
    if (step.startUntil == 0) {
      step.startUntil = DeviceSync.until(session, step.now);
    }
    if (!isSameSession) {
      Rooms.rejoin(step);
      Losses.welcomed(step);
    }
    GatewayReads.resend(step, false);
    SyncRound.start(step, Objects.requireNonNull(step.session));
  }

  private static boolean hasChanges(Frame frame) {
    return frame instanceof Frame.Changes changes
        ? !changes.items().isEmpty() || changes.access() != null || changes.sums() != null
        : frame instanceof Frame.Peers
            || (frame instanceof Frame.Verdicts verdicts && !verdicts.safe().isEmpty());
  }

  private static void take(SyncStep step, Session session, Frame frame, boolean hasChanges) {
    if (frame instanceof Frame.Verdicts verdicts) {
      if (verdicts.batch() == session.batch()) { // otherwise it is a duplicate, or too late
        Uploads.verdicts(step, session, verdicts.items());
      }
      ResponseHandler.safe(step, verdicts.safe());
    } else if (frame instanceof Frame.Changes changes) {
      Downloads.changes(step, changes, hasChanges);
    } else if (frame instanceof Frame.Lost lost) {
      Losses.take(step, lost);
    } else if (frame instanceof Frame.Have have) {
      Uploads.have(step, have);
    } else if (frame instanceof Frame.Slow slow) {
      step.pacing = step.pacing.slowed(step.now.steady() + slow.millis(), slow.items());
    } else if (frame instanceof Frame.Peers peers) {
      step.publish(new News.Peers(new EntityName(peers.type(), peers.id()), peers.peers()));
    } else if (frame instanceof Frame.Answer answer) {
      GatewayReads.onResponse(step, answer);
    } else if (frame instanceof Frame.Mark mark) {
      step.facts = step.facts.history(mark.history());
      if (mark.now() != 0 && !session.inFlight().isEmpty()) {
        step.session = session.timed(mark.now(), step.now);
      }
    }
  }

  /** Handles a problem frame, and returns whether it ends the session. */
  private static boolean problem(SyncStep step, Frame.Problem problem) {
    if (problem.code().equals(Frame.Problem.UNKNOWN_FRAME)) {
      return false;
    }
    if (problem.isFinal()) {
      DeviceSync.stop(step, problem);
    } else if (problem.code().equals(Frame.Problem.HELLO_FIRST) && step.failures == 0) {
      step.failures = 1; // only once: a gateway that loses the session again has failed
      DeviceSync.begin(step);
    } else {
      DeviceSync.fail(step, SyncError.of(problem), problem.after());
    }
    return true;
  }
}
