package dev.converge.node.cli.transfer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Distributes steps over batches that are sent one at a time. Pure; equal steps give equal batches.
 *
 * <p>A batch has at most one step for each entity, unless their order does not matter. Keys alone
 * would not make a repeated batch safe: a node does not remember a command that it rejected or that
 * changed nothing, which could take effect after a later one. A temporary failure of one command
 * would reorder them too. To fill batches nevertheless, steps of other entities move ahead within a
 * bounded window.
 *
 * <p>Progress files count these batches. If the distribution changes, so must {@link
 * ProgressFile#VERSION}.
 */
final class Batcher {
  /** The most commands that a node accepts in a batch. */
  static final int MAX_BATCH_SIZE = 1_000;

  /** Half the default of {@code converge.http.max-body}. A larger step is sent alone. */
  static final int MAX_BATCH_BYTES = 512 << 10;

  private static final int WINDOW_BATCHES = 10;
  private static final int WINDOW_WEIGHT = 3 << 20;

  private static final class Batch {
    private final List<Step> steps = new ArrayList<>();
    private long bytes;
  }

  /** The batch and the group of an entity's latest step. */
  private record Placement(long batch, String group) {}

  private final int batchSize;
  private final List<Batch> open = new ArrayList<>();
  private final Map<String, Placement> latest = new HashMap<>();
  private long taken;
  private int steps;
  private long weight;

  Batcher(int batchSize) {
    this.batchSize = batchSize;
  }

  void add(Step step) {
    Placement before = latest.get(step.id());
    int index = 0;
    if (before != null) {
      boolean mayShare = !step.group().isEmpty() && step.group().equals(before.group());
      index = (int) (before.batch() - taken) + (mayShare ? 0 : 1);
    }
    while (index < open.size() && !fits(open.get(index), step)) {
      index++;
    }
    if (index == open.size()) {
      open.add(new Batch());
    }
    Batch batch = open.get(index);
    batch.steps.add(step);
    batch.bytes += step.bytes();
    latest.put(step.id(), new Placement(taken + index, step.group()));
    steps++;
    weight += step.weight();
  }

  private boolean fits(Batch batch, Step step) {
    return batch.steps.size() < batchSize && batch.bytes + step.bytes() <= MAX_BATCH_BYTES;
  }

  /** Returns whether a batch must be taken before the next step is added. */
  boolean isFull() {
    return steps >= WINDOW_BATCHES * batchSize || weight >= WINDOW_WEIGHT;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Removes and returns the first batch. */
  List<Step> take() {
    List<Step> batch = open.remove(0).steps;
    for (Step step : batch) {
      latest.remove(step.id(), new Placement(taken, step.group()));
      weight -= step.weight();
    }
    steps -= batch.size();
    taken++;
    return batch;
  }
}
