package dev.converge.node.http.auth;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.StreamEnd;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.TokensFile;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;

/**
 * Ends a stream soon after its caller loses access, because the token has expired, was revoked, or
 * has other permissions. A client that reconnects learns the cause. Thread-safe.
 */
public final class StreamWatch {
  /** A JWT that has not expired can only lose its key, of which a node learns within minutes. */
  private static final int ROUNDS_PER_JWT_CHECK = 10;

  private final AccessGuard access;
  private final Set<Watched> open = ConcurrentHashMap.newKeySet();

  /** One stream; equal to no other. */
  private static final class Watched {
    private final HttpRequest request;
    private final Principal who;
    private final Consumer<String> end;
    private final boolean sendsJwt;
    private final AtomicInteger rounds =
        new AtomicInteger(ThreadLocalRandom.current().nextInt(ROUNDS_PER_JWT_CHECK));

    Watched(HttpRequest request, Principal who, Consumer<String> end) {
      this.request = request;
      this.who = who;

      this.end = end;
      // A browser's session can also end by signing out.
      this.sendsJwt =
          who.isSubject() && who.device().isEmpty() && AccessGuard.sentToken(request).isPresent();
    }

    boolean isDue(Instant now) {
      return !sendsJwt || who.hasEnded(now) || rounds.incrementAndGet() % ROUNDS_PER_JWT_CHECK == 0;
    }
  }

  public StreamWatch(AccessGuard access, ActorSystem<?> system) {
    this.access = access;
    if (access.hasCredentials()) {
      system
          .scheduler()
          .scheduleAtFixedRate(
              TokensFile.RELOAD, TokensFile.RELOAD, this::checkAll, system.executionContext());
    }
  }

  /**
   * Watches the caller of a stream.
   *
   * @param request the request that opened it
   * @param end receives the cause when {@code who} loses access
   * @return stops the watching
   */
  public Runnable watch(HttpRequest request, Principal who, Consumer<String> end) {
    if (!access.hasCredentials()) {
      return () -> {};
    }
    Watched watched = new Watched(request, who, end);
    open.add(watched);
    return () -> open.remove(watched);
  }

  /** Wraps a flow so that it ends when {@code who} loses access. */
  public <I, O> Flow<I, O, NotUsed> whileAllowed(
      Flow<I, O, NotUsed> flow, HttpRequest request, Principal who) {
    if (!access.hasCredentials()) {
      return flow;
    }
    return flow.viaMat(KillSwitches.<O>single(), Keep.right())
        .watchTermination((end, ended) -> {
          StreamEnd.then(ended, watch(request, who, _ -> end.shutdown()));
          return NotUsed.getInstance();
        });
  }

  private void checkAll() {
    Instant now = Instant.now();
    for (Watched watched : open) {
      if (!watched.isDue(now)) {
        continue;
      }
      access
          .who(watched.request)
          .whenComplete((who, error) -> {
            if (error == null && !who.equals(watched.who)) {
              watched.end.accept("the token's permissions have changed; reconnect");
            } else if (error != null
                && Failures.cause(error) instanceof Problem problem
                && problem.is(ProblemType.UNAUTHORIZED)) {
              watched.end.accept(String.valueOf(problem.getMessage()));
            }
          });
    }
  }
}
