package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.Queued;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import java.util.ArrayList;
import java.util.List;

/**
 * Retries with a new token what was denied to an old one. A connection keeps its token for hours,
 * while the user may gain scopes or a role. A denial therefore counts only if the token is fresh.
 * Otherwise the device reconnects, which calls the application's supplier, and repeats the request.
 */
final class TokenRenewal {
  private TokenRenewal() {}

  /** Reconnects if the frame denies something to an old token, and returns whether it did. */
  static boolean retries(SyncStep step, Frame frame) {
    Session session = step.session;
    if (session == null || step.connection.token() != Link.Token.AGED) {
      return false;
    }
    boolean isDenial =
        frame instanceof Frame.Verdicts verdicts
            ? takesBack(step, session, verdicts)
            : isNewDenial(session, frame);
    if (isDenial) {
      DeviceSync.begin(step);
    }
    return isDenial;
  }

  private static boolean isNewDenial(Session session, Frame frame) {
    if (frame instanceof Frame.Welcome welcome) {
      return !session.welcome().denied().containsAll(welcome.denied());
    }
    Frame.Problem problem = frame instanceof Frame.Answer answer ? answer.problem() : null;
    return problem != null && problem.code().equals(Frame.Problem.NOT_ALLOWED);
  }

  /** Returns the denied writes of a batch to the queue, and applies the other verdicts. */
  private static boolean takesBack(SyncStep step, Session session, Frame.Verdicts verdicts) {
    // An access rule may deny one write to an entity and accept the next, which must not pass it.
    if (verdicts.batch() != session.batch() || session.can(Capabilities.GROUPS)) {
      return false;
    }
    List<Verdict> others = new ArrayList<>();
    for (Verdict verdict : verdicts.items()) {
      Queued write = step.queue.find(verdict.name());
      Long tried = write == null ? null : session.inFlight().get(write.seq());
      if (write != null && tried != null && Frame.Problem.NOT_ALLOWED.equals(verdict.rule())) {
        step.put(write.notTaken(tried));
      } else {
        others.add(verdict);
      }
    }
    if (others.size() == verdicts.items().size()) {
      return false;
    }
    Uploads.verdicts(step, session, others);
    ResponseHandler.safe(step, verdicts.safe());
    return true;
  }
}
