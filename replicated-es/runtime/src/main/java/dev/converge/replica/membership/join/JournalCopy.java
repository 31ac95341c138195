package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * Imports the pages of a member's journal into an empty one. After an interruption it continues
 * with the same page, unless the member has restarted. Runs on the loop.
 */
public final class JournalCopy {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Less than the time for which the member keeps the next rows from compaction. */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(4);

  private final MembershipContext context;
  private final String peer;
  private final ReplicaLog target;
  private final CompletableFuture<VersionVector> done = new CompletableFuture<>();
  private final long session;
  private final long startedAt;

  /** When the last page was requested, and when it arrived. */
  private long askedAt;

  private long arrivedAt;

  /** Whether the request for the next page has failed, and when it first did. */
  private boolean hasFailed;

  private long failedAt;

  private long bytes;

  public JournalCopy(MembershipContext context, String peer, ReplicaLog target) {
    this.context = context;
    this.peer = peer;
    this.target = target;
    this.session = context.link.sessionOf(peer);
    this.startedAt = context.nanos();
    this.askedAt = startedAt;
    this.arrivedAt = startedAt;
  }

  /** Returns the copied log positions, with which the caller ends the import. */
  public CompletionStage<VersionVector> start() {
    context.then(target.importBegin(), _ -> request(new byte[0]), done::completeExceptionally);
    return done;
  }

  private void request(byte[] cursor) {
    long now = context.nanos();
    context.then(
        context
            .link
            .ask(peer, JoinCodec.EXPORT, JoinCodec.cursor(cursor), LIMIT)
            .thenApply(JoinCodec::readPage),
        page -> {
          if (context.link.sessionOf(peer) != session) {
            done.completeExceptionally(new MembershipException(peer + " has restarted"));
            return;
          }
          hasFailed = false;
          askedAt = now;
          arrivedAt = context.nanos();
          take(page);
        },
        error -> {
          if (Failures.cause(error) instanceof TimeoutException
              || context.link.sessionOf(peer) == 0) {
            failedAt = hasFailed ? failedAt : context.nanos();
            hasFailed = true;
            resume(cursor, error);
          } else {
            done.completeExceptionally(error);
          }
        });
  }

  /** Waits for the member no longer than a new copy from another one would take to get as far. */
  private void resume(byte[] cursor, Throwable error) {
    long now = context.nanos();
    long present = context.link.sessionOf(peer);
    if (bytes == 0
        || now - askedAt > MAX_PAUSE.toNanos()
        || now - failedAt > arrivedAt - startedAt
        || (present != 0 && present != session)) {
      done.completeExceptionally(error);
    } else if (present == session) {
      request(cursor);
    } else {
      context.later(context.settings.retryInterval(), () -> resume(cursor, error));
    }
  }

  private void take(ReplicaLog.ExportPage page) {
    bytes += page.body().length;
    context.then(
        target.importPage(page.body()),
        _ -> {
          if (page.cursor().length > 0) {
            request(page.cursor());
          } else {
            done.complete(page.held());
          }
        },
        done::completeExceptionally);
  }

  public String progress() {
    return "copying the data of " + peer + ", " + (bytes >> 20) + " MiB so far";
  }
}
