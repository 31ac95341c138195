package dev.converge.edge.client.shell;

import dev.converge.edge.protocol.Frame;
import java.util.List;

/**
 * Brings messages to gateways and back. It may lose, double and delay them; it never waits in a
 * call. Thread-safe.
 */
public interface Transport extends AutoCloseable {
  /** A receiver of transport events, called from any thread. */
  interface Listener {
    /** The code for a token that is missing, unknown or expired. */
    String UNAUTHENTICATED = "unauthenticated";

    /** The code for an address at which no gateway runs. */
    String NO_GATEWAY = "no-gateway";

    /** Signals an opened connection. */
    void opened(long link);

    /** Handles a received message. */
    void received(long link, List<Frame> message);

    /** A long message is still arriving, so the gateway is not to be given up. */
    default void progress(long link) {}

    /** Signals a lost connection. */
    void lost(long link, String why, long after);

    /**
     * Signals a connection that has ended for a known cause.
     *
     * @param code {@link #UNAUTHENTICATED}, {@link #NO_GATEWAY} or a code of {@link Frame.Problem}
     * @param after how many milliseconds to wait before the next attempt, at least
     */
    default void refused(long link, String code, String why, long after) {
      lost(link, why, after);
    }
  }

  /**
   * Looks for a connection.
   *
   * @param link its number from now on
   * @param gateway which one; goes round those that there are
   */
  void open(long link, long gateway, Listener listener);

  /** Sends a message over an open connection. */
  void send(long link, List<Frame> message);

  /** Returns whether the messages of a connection reach one gateway once, in the order sent. */
  default boolean keepsOrder(long link) {
    return false;
  }

  /** Ends a connection; nothing more is told of it. */
  void close(long link);

  @Override
  void close();
}
