package dev.converge.edge.client.core;

/**
 * The platform's opinion of the network. It bounds the sizes that the device finds by measuring.
 */
public enum NetworkQuality {
  /** Wi-Fi, 4G or better: no bound. */
  GOOD(Integer.MAX_VALUE),
  /** 3G, or the user saves data: 50 writes in a message. */
  LIMITED(50),
  /** 2G or worse: 10 writes in a message. */
  POOR(10);

  final int items;

  NetworkQuality(int items) {
    this.items = items;
  }
}
