package dev.converge.node.http.admission;

import com.typesafe.config.Config;
import dev.converge.node.config.internal.HttpAccess;

/**
 * The allocation of a node's connections. A connection carries one request at a time, and a client
 * beyond the connection limit gets no response, not even a 429, so all other limits are lower.
 *
 * @param streams the maximum number of change streams
 * @param each the maximum number of streams per token
 * @param inProgress the maximum number of requests that await their response, not counting open
 *     streams
 */
public record ConnectionLimits(int streams, int each, int inProgress) {
  /** The connections for requests other than streams. */
  private static final int ORDINARY = 4_096;

  /** An idle device takes 15 KiB with its socket and session; the rest is a margin for TLS. */
  private static final long CONNECTION_BYTES = 24 << 10;

  /** The heap that connections leave to everything else. */
  private static final long OTHER_BYTES = 220 << 20;

  private static final int MIN_CONNECTIONS = 500;

  /** Returns how many connections of all kinds fit a heap of so many bytes. */
  public static int connectionsFitting(long heap) {
    long fit = (heap - OTHER_BYTES) / CONNECTION_BYTES;
    return Math.clamp(fit, MIN_CONNECTIONS, Integer.MAX_VALUE);
  }

  /** Returns the connection limit of a node that serves {@code maxStreams} streams. */
  public static int connections(int maxStreams) {
    return maxStreams + ORDINARY;
  }

  /**
   * Returns the limits of a node with these settings, less the connections that were added for
   * devices.
   */
  public static ConnectionLimits of(Config settings, HttpAccess access, int devices) {
    int all = settings.getInt("pekko.http.server.max-connections");
    return of(Math.max(all - devices, Math.min(all, connections(access.maxStreams()))), access);
  }

  /** Streams get half of the connections at most, and requests three quarters of the others. */
  static ConnectionLimits of(int connections, HttpAccess access) {
    int streams = Math.min(access.maxStreams(), connections / 2);
    return new ConnectionLimits(
        streams, access.rates().maxStreams(), (connections - streams) * 3 / 4);
  }
}
