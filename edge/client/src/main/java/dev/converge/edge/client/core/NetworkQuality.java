package dev.converge.edge.client.core;

import dev.converge.crdt.internal.InternalApi;

/**
 * The network quality reported by the platform. It caps the batch size, which the client otherwise
 * adapts to measured response times.
 */
public enum NetworkQuality {
  /** Wi-Fi, 4G or better: no additional limit. */
  GOOD(Integer.MAX_VALUE),
  /** 3G, or data saver mode: at most 50 writes per message. */
  LIMITED(50),
  /** 2G or slower: at most 10 writes per message. */
  POOR(10);

  @InternalApi public final int items;

  NetworkQuality(int items) {
    this.items = items;
  }
}
