package dev.converge.node.store;

import dev.converge.crdt.internal.InternalApi;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Too few nodes responded within the timeout. A write is still committed on this node and will be
 * replicated; {@link #again} resumes waiting for it without repeating it. A read can be retried, or
 * made with {@link Consistency#LOCAL}.
 *
 * <p>At any consistency level, a write is {@linkplain #isPending pending} instead of committed if
 * this node's database failed before the write was saved. In a region, that also covers the loss of
 * the key's host; the outcome then stays unknown, and {@link #again} keeps failing.
 */
public final class QuorumNotReachedException extends StoreException {
  private static final long serialVersionUID = 1L;

  private final int reached;
  private final int required;
  private final transient @Nullable AppliedWrite write;

  /**
   * A write that was applied on this node.
   *
   * @param result the result that it would have returned
   * @param again waits for the nodes that it needs
   */
  @InternalApi
  public record AppliedWrite(Object result, Function<Duration, CompletionStage<Void>> again) {}

  @InternalApi
  public QuorumNotReachedException(
      String message, int reached, int required, @Nullable AppliedWrite write) {
    super(message);
    this.reached = reached;
    this.required = required;
    this.write = write;
  }

  @InternalApi
  public static QuorumNotReachedException ofWrite(
      int reached, int required, Duration waited, AppliedWrite write) {
    return new QuorumNotReachedException(
        counted("acknowledged the write", reached, required, waited)
            + "; the write is committed locally and will be replicated",
        reached,
        required,
        write);
  }

  @InternalApi
  public static QuorumNotReachedException ofUnsaved(int required, AppliedWrite write) {
    return new QuorumNotReachedException(
        "this node's database failed before the write was saved. The write takes effect if the"
            + " database recovers before the node stops, and is lost otherwise",
        0,
        required,
        write);
  }

  @InternalApi
  public static QuorumNotReachedException ofUnknown(AppliedWrite write) {
    return new QuorumNotReachedException(
        "the key's host or its database failed before it confirmed the write, which may have taken"
            + " effect; read the key to find out",
        0,
        1,
        write);
  }

  @InternalApi
  public static QuorumNotReachedException ofRead(int reached, int required, Duration waited) {
    return new QuorumNotReachedException(
        counted("responded to the read", reached, required, waited)
            + "; retry, or read with consistency local",
        reached,
        required,
        null);
  }

  @InternalApi
  public static QuorumNotReachedException ofTakeover(int reached, int required) {
    return new QuorumNotReachedException(
        "a takeover of rights requires all "
            + required
            + " members, but only "
            + reached
            + " responded in time; nothing was taken over, so retry when all members are up",
        reached,
        required,
        null);
  }

  private static String counted(String did, int reached, int required, Duration waited) {
    return reached
        + " of the "
        + required
        + " required nodes "
        + did
        + " within "
        + waited.toMillis()
        + " ms";
  }

  /** Returns whether the operation was a write that is committed locally and will be replicated. */
  public boolean stands() {
    return write != null && reached > 0;
  }

  /**
   * Returns whether the operation was a write that exists only in this node's memory. It is saved
   * and replicated if the database recovers before the node stops, and is lost otherwise. Call
   * {@link #again} instead of repeating it.
   */
  public boolean isPending() {
    return write != null && reached == 0;
  }

  /** Returns the number of nodes that took part, including this one. */
  public int reached() {
    return reached;
  }

  /** Returns the number of nodes required. */
  public int required() {
    return required;
  }

  /**
   * Returns the write's local result, which {@link DistributedData#update} or {@link
   * DistributedData#delete} would have returned. Empty for a read.
   */
  public Optional<Object> result() {
    return Optional.ofNullable(write).map(AppliedWrite::result);
  }

  /**
   * Waits again for the required number of nodes to acknowledge the write, without repeating it.
   *
   * @param timeout how long to wait; must be positive
   * @return a stage that fails in the same way as the write if too few nodes respond in time
   * @throws IllegalStateException if the operation was a read
   */
  public CompletionStage<Void> again(Duration timeout) {
    if (write == null) {
      throw new IllegalStateException(
          "only a write can be awaited again; retry this operation instead");
    }
    return write.again().apply(timeout);
  }
}
