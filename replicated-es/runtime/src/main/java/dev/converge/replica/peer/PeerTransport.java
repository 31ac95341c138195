package dev.converge.replica.peer;

import java.util.function.Consumer;

/**
 * Carries frames between nodes. {@link #send} must never block, and may lose, duplicate or reorder
 * frames. An implementation must work regardless of cluster membership. It may call the receiver
 * from any thread, also concurrently.
 */
public interface PeerTransport {
  /**
   * Sends to the node of that name, or drops the frame.
   *
   * @param frame not to be written into by anyone
   */
  void send(String peer, byte[] frame);

  /** Sends a frame whose kind does not follow from {@linkplain Traffic#ofLength its length}. */
  default void send(String peer, byte[] frame, Traffic traffic) {
    send(peer, frame);
  }

  /** Drops the {@link Traffic#ROWS} that wait for the link to that peer. */
  default void dropRows(String peer) {}

  /** Returns the present use of the link to that peer. */
  default LinkLoad load(String peer) {
    return LinkLoad.IDLE;
  }

  /** Sets the receiver of incoming messages. Set once, before anything is sent. Must not block. */
  void onReceive(Consumer<byte[]> receiver);

  /** Returns whether what is sent to that peer now goes out, as far as is known. */
  default boolean isUp(String peer) {
    return true;
  }

  /**
   * Returns whether the peer's host has refused or closed the latest connection, as it does when
   * the process has died. A timeout does not count, because a slow peer causes it too.
   */
  default boolean isRefused(String peer) {
    return false;
  }

  /**
   * Sets a listener for the names of peers with a new or already existing route: recent messages
   * may be lost, and new ones arrive again. Must not block.
   */
  default void onNewWay(Consumer<String> listener) {}

  /**
   * Sends what is for {@code peer} to that address from now on.
   *
   * @param address {@code host:port}
   */
  void setPeer(String peer, String address);

  /** Sends nothing to {@code peer} any more. */
  void removePeer(String peer);
}
