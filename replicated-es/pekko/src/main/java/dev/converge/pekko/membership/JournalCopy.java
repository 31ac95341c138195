package dev.converge.pekko.membership;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.codec.JoinCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Imports the pages of a member's journal into an empty one. Runs on the loop. */
final class JournalCopy {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final MembershipContext context;
  private final String peer;
  private final ReplicaLog target;
  private final CompletableFuture<VersionVector> done = new CompletableFuture<>();
  private long bytes;

  JournalCopy(MembershipContext context, String peer, ReplicaLog target) {
    this.context = context;
    this.peer = peer;
    this.target = target;
  }

  /** Returns the copied log positions, with which the caller ends the import. */
  CompletionStage<VersionVector> start() {
    context.then(target.importBegin(), begun -> request(new byte[0]), done::completeExceptionally);
    return done;
  }

  private void request(byte[] cursor) {
    context.then(
        context
            .link
            .ask(peer, JoinCodec.EXPORT, JoinCodec.cursor(cursor), LIMIT)
            .thenApply(JoinCodec::readPage),
        this::take,
        done::completeExceptionally);
  }

  private void take(ReplicaLog.ExportPage page) {
    bytes += page.body().length;
    context.then(
        target.importPage(page.body()),
        taken -> {
          if (page.cursor().length > 0) {
            request(page.cursor());
          } else {
            done.complete(page.held());
          }
        },
        done::completeExceptionally);
  }

  String progress() {
    return "copying the data of " + peer + ", " + (bytes >> 20) + " MiB so far";
  }
}
