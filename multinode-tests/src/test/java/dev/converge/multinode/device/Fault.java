package dev.converge.multinode.device;

import java.util.Locale;
import java.util.Random;

/** A fault in a device's requests or in the nodes that it talks to. */
enum Fault {
  /** Nothing passes for a second. */
  CUT,
  /** The request is lost, or its answer. */
  LOSS,
  /** The request arrives twice, the second time at another node. */
  DOUBLING,
  /** The device hears nothing; the request arrives later, behind its repetition. */
  REORDERING,
  /** The device's process is killed. */
  DEVICE_KILL,
  /** A node is killed. */
  GATEWAY_KILL;

  /** Returns whether it happens to requests. */
  boolean isOfRequests() {
    return this != DEVICE_KILL && this != GATEWAY_KILL;
  }

  /** Returns the name used in tables. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** A fault's frequency per hundred requests or writes. */
  record Rate(Fault fault, int percent, Random random) {
    synchronized boolean strikes() {
      return random.nextInt(100) < percent;
    }

    synchronized int upTo(int bound) {
      return random.nextInt(bound);
    }
  }
}
