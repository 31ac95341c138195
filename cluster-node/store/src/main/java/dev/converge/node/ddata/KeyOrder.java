package dev.converge.node.ddata;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Keeps the reads and writes of a key from overtaking each other. Consecutive writes run together,
 * so that they share a commit. Owned by one actor.
 */
final class KeyOrder {
  private record Request(boolean isWrite, boolean blocks, Runnable start) {}

  private static final class Lane {
    final Queue<Request> waiting = new ArrayDeque<>();
    boolean isWriting;
    int running;
  }

  private final Map<String, Lane> lanes = new HashMap<>();

  /**
   * Starts a request in its turn.
   *
   * @param blocks whether requests of the other kind wait until it has {@link #finished}
   */
  void submit(String key, boolean isWrite, boolean blocks, Runnable start) {
    Lane lane = lanes.computeIfAbsent(key, _ -> new Lane());
    lane.waiting.add(new Request(isWrite, blocks, start));
    advance(key, lane);
  }

  void finished(String key) {
    Lane lane = Objects.requireNonNull(lanes.get(key));
    lane.running--;
    advance(key, lane);
  }

  private void advance(String key, Lane lane) {
    while (!lane.waiting.isEmpty()
        && (lane.running == 0 || lane.waiting.element().isWrite == lane.isWriting)) {
      Request next = lane.waiting.remove();
      lane.isWriting = next.isWrite;
      lane.running += next.blocks ? 1 : 0;
      next.start.run();
    }
    if (lane.running == 0) {
      lanes.remove(key);
    }
  }
}
