package dev.converge.replica.entity.storage;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.engine.internal.replica.TailNeededException;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * An optimization that falls back to a slower path when it fails. The result is then the same, so
 * only these counts, and the warnings of {@link OptionalSteps}, reveal a defect. All nodes of a JVM
 * share the counts. Thread-safe.
 */
public enum FastPath {
  ROUTED_POLL("answer a poll"),
  CONDITION_VALUES("read the values"),
  COLD_READ("read the state"),
  OUTCOME_READ("read the cached history"),
  OUTCOME_WRITE("cache the history"),
  FOLD_AHEAD("cache the history"),
  SETTLED_STATE("store a snapshot"),
  SNAPSHOT_READ("read a snapshot"),
  SNAPSHOT_WRITE("store a snapshot"),
  MARK_READ("read a snapshot"),
  MARK_WRITE("store a snapshot");

  private static final Logger LOG = Loggers.of(FastPath.class);

  /**
   * The failures of load, storage, data and the application's code, which say nothing of a path.
   */
  private static final List<Class<? extends Exception>> EXPECTED =
      List.of(
          TimeoutException.class,
          RejectedExecutionException.class,
          EntityUnavailableException.class,
          JournalException.class,
          EntityDamagedException.class,
          EntityErasedException.class,
          UnreadableException.class,
          WireException.class,
          JournalFold.TooLongException.class,
          JournalFold.TooLargeException.class,
          RefoldNeededException.class,
          TailNeededException.class,
          FoldException.class,
          UserCodeException.class);

  @SuppressWarnings("ImmutableEnumChecker") // a path is one counter
  private final AtomicLong expected = new AtomicLong();

  @SuppressWarnings("ImmutableEnumChecker")
  private final AtomicLong unexpected = new AtomicLong();

  private final String action;

  FastPath(String action) {
    this.action = action;
  }

  /** Returns what the path does for an entity, for a warning. */
  String action() {
    return action;
  }

  /**
   * Counts a failure, and warns of the first unexpected one.
   *
   * @param subject what the path was working on, for the log
   * @throws VirtualMachineError as {@link UserCode#rethrowIfFatal} does
   */
  public void failed(Object subject, Throwable error) {
    Throwable cause = Failures.cause(error);
    boolean isExpected = EXPECTED.stream().anyMatch(type -> type.isInstance(cause));
    long count = (isExpected ? expected : unexpected).incrementAndGet();
    try {
      UserCode.rethrowIfFatal(cause);
    } catch (VirtualMachineError fatal) {
      // Within a stage, nothing may be left to report it.
      LOG.error(
          "the fast path {} met a fatal error for {}; restart the node", label(), subject, fatal);
      throw fatal;
    }
    LOG.atLevel(!isExpected && count == 1 ? Level.WARN : Level.DEBUG)
        .setCause(cause)
        .log(
            "the fast path {} failed for {}, so a slower one is used; if"
                + " converge_fast_path_failures_total keeps growing, report this exception",
            label(),
            subject);
  }

  /** Returns the name of this path in metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the number of failures that a working path has too, such as timeouts. */
  public long expectedFailures() {
    return expected.get();
  }

  /** Returns the number of failures that indicate a defect. */
  public long unexpectedFailures() {
    return unexpected.get();
  }
}
