package dev.converge.node.timer;

import dev.converge.replica.remote.Region;
import java.util.Optional;

/** Which partitions' timers a process fires: all on a node, and the assigned ones on a worker. */
public interface TimerPlacement {
  TimerPlacement LOCAL =
      new TimerPlacement() {
        @Override
        public int expected(int open, int all) {
          return all;
        }

        @Override
        public Optional<Region.Hold> hold(int partition) {
          return Optional.of(() -> {});
        }
      };

  static TimerPlacement inRegion(Region region) {
    return new TimerPlacement() {
      @Override
      public int expected(int open, int all) {
        return open;
      }

      @Override
      public Optional<Region.Hold> hold(int partition) {
        return region.hold(partition);
      }
    };
  }

  /** Returns the number of partitions whose timers count as paused unless they fire here. */
  int expected(int open, int all);

  /**
   * Makes a handover wait for an attempt, so that the next host's index has its outcome. Returns
   * empty if the partition is leaving; the next host fires the timer then.
   */
  Optional<Region.Hold> hold(int partition);
}
