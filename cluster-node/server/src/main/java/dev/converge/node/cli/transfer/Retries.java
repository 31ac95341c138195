package dev.converge.node.cli.transfer;

import dev.converge.replica.threads.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The pauses between the attempts of one request. */
final class Retries {
  private static final Backoff MILLIS = new Backoff(100, 2_000);

  private final Duration limit;
  private final Terminal terminal;
  private long nextMillis = MILLIS.first();
  private long deadline;
  private boolean isReported;

  Retries(Duration limit, Terminal terminal) {
    this.limit = limit;
    this.terminal = terminal;
  }

  /** Waits after a failure, or stops the command if the failures have lasted too long. */
  void pause(String failure) {
    if (nextMillis == MILLIS.first()) {
      deadline = System.nanoTime() + limit.toNanos();
    }
    if (System.nanoTime() - deadline >= 0) {
      throw new TransferException(failure + ".");
    }
    // A busy node rejects single requests routinely, which is not worth a message.
    if (nextMillis >= 8 * MILLIS.first() && !isReported) {
      terminal.notice(failure + ". Retrying for up to " + limit.toSeconds() + " s.");
      isReported = true;
    }
    try {
      TimeUnit.MILLISECONDS.sleep(nextMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransferException("The command was interrupted.", e);
    }
    nextMillis = MILLIS.after(nextMillis);
  }
}
