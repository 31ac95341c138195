package dev.converge.pekko;

import dev.converge.engine.event.OriginId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write may or may not take effect, for example because its commit or its
 * linearizable decision did not finish within the timeout. Repeat the command with {@link
 * RunOptions#withRequest(OriginId)} and {@link #requestId}; it then takes effect once.
 */
public final class WriteOutcomeUnknownException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String requestId;

  /** Creates the exception with the id for a retry, if there is one. */
  public WriteOutcomeUnknownException(
      String message, @Nullable OriginId requestId, @Nullable Throwable cause) {
    super(message, cause);
    this.requestId = requestId == null ? null : requestId.value();
  }

  /**
   * Returns the id with which the write can be repeated safely: the one in its options, or else one
   * that the node has issued. It is empty if there is neither, as for a batch without an id.
   */
  public Optional<OriginId> requestId() {
    return Optional.ofNullable(requestId).map(OriginId::new);
  }
}
