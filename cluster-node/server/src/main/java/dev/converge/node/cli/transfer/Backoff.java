package dev.converge.node.cli.transfer;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The pauses between the attempts of one request. */
final class Backoff {
  private static final long FIRST_MILLIS = 100;
  private static final long MAX_MILLIS = 2_000;

  private final Duration limit;
  private final Terminal terminal;
  private long nextMillis = FIRST_MILLIS;
  private long deadline;
  private boolean isReported;

  Backoff(Duration limit, Terminal terminal) {
    this.limit = limit;
    this.terminal = terminal;
  }

  /** Waits after a failure, or stops the command if the failures have lasted too long. */
  void pause(String failure) {
    if (nextMillis == FIRST_MILLIS) {
      deadline = System.nanoTime() + limit.toNanos();
    }
    if (System.nanoTime() - deadline >= 0) {
      throw new TransferException(failure + ".");
    }
    // A busy node rejects single requests routinely, which is not worth a message.
    if (nextMillis >= 8 * FIRST_MILLIS && !isReported) {
      terminal.notice(failure + ". Retrying for up to " + limit.toSeconds() + " s.");
      isReported = true;
    }
    try {
      TimeUnit.MILLISECONDS.sleep(nextMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransferException("The command was interrupted.", e);
    }
    nextMillis = Math.min(MAX_MILLIS, 2 * nextMillis);
  }
}
