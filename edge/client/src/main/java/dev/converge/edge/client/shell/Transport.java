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
    /** Signals an opened connection. */
    void opened(long link);

    /** Handles a received message. */
    void received(long link, List<Frame> message);

    /** A long message is still arriving, so the gateway is not to be given up. */
    default void progress(long link) {}

    /** Signals a lost connection. */
    void lost(long link, String why, long after);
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

  /** Ends a connection; nothing more is told of it. */
  void close(long link);

  @Override
  void close();
}
