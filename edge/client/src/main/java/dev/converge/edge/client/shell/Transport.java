package dev.converge.edge.client.shell;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.edge.protocol.Frame;
import java.util.List;

/**
 * Exchanges messages with gateways. Implementations may lose, duplicate or delay messages. They
 * must be thread-safe and must not block.
 */
public interface Transport extends AutoCloseable {
  /** Receives transport events. Its methods may be called from any thread. */
  interface Listener {
    /** The code for a token that is missing, unknown or expired. */
    String UNAUTHENTICATED = "unauthenticated";

    /** The code for an address that is not a gateway. */
    String NO_GATEWAY = "no-gateway";

    /** Called when a connection has been established. */
    void opened(long link);

    /** Called when a message has been received. */
    @InternalApi
    void received(long link, List<Frame> message);

    /** Called while a long message is still arriving, to extend the response timeout. */
    default void progress(long link) {}

    /** Called with the bytes of each message, for the sync reports. A transport may omit this. */
    default void transferred(long sent, long received) {}

    /** Called when a connection has been lost or could not be established. */
    void lost(long link, String why, long after);

    /**
     * Called when a connection has ended for a known reason.
     *
     * @param code {@link #UNAUTHENTICATED}, {@link #NO_GATEWAY} or a code of {@link Frame.Problem}
     * @param after the minimum delay before the next attempt, in milliseconds
     */
    default void refused(long link, String code, String why, long after) {
      lost(link, why, after);
    }
  }

  /**
   * Starts connecting to a gateway.
   *
   * @param link the number that identifies the new connection
   * @param gateway the index of the gateway, modulo the number of configured gateways
   */
  void open(long link, long gateway, Listener listener);

  /** Sends a message over an open connection. */
  @InternalApi
  void send(long link, List<Frame> message);

  /**
   * Returns whether a connection delivers its messages to a single gateway, in order and without
   * duplicates. The client tests such a connection with empty messages, which the gateway returns.
   */
  default boolean keepsOrder(long link) {
    return false;
  }

  /** Closes a connection. No further events are reported for it. */
  void close(long link);

  @Override
  void close();
}
