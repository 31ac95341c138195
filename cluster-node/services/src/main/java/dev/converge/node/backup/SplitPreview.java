package dev.converge.node.backup;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * How the entities of a backup would be divided.
 *
 * @param partitions in order, with an empty key
 * @param largestKeys by bytes, descending. A key with less than a 10,000th of all bytes may be
 *     omitted in favor of a smaller one
 */
public record SplitPreview(List<Share> partitions, List<Share> largestKeys) {
  private static final int SHOWN = 10;
  private static final int CANDIDATES = 10_000;

  /** The size of a partition, a key or a part of it. The bytes include those of snapshots. */
  public record Share(int partition, String key, long entities, long events, long bytes) {
    private Share plus(Share other) {
      return new Share(
          partition, key, entities + other.entities, events + other.events, bytes + other.bytes);
    }
  }

  /** Reads a backup twice, in constant memory. */
  public static SplitPreview of(Path file, PartitionLayout layout) throws IOException {
    return of(file, layout, CANDIDATES);
  }

  static SplitPreview of(Path file, PartitionLayout layout, int capacity) throws IOException {
    List<Share> partitions = new ArrayList<>();
    for (int number = 0; number < layout.count(); number++) {
      partitions.add(new Share(number, "", 0, 0, 0));
    }
    Map<String, Long> candidates = new HashMap<>();
    visit(
        file,
        layout,
        part -> {
          partitions.set(part.partition(), partitions.get(part.partition()).plus(part));
          candidates.merge(part.key(), part.bytes(), Long::sum);
          if (candidates.size() > 2 * capacity) {
            prune(candidates, capacity);
          }
        });
    Map<String, Share> keys = new HashMap<>();
    visit(
        file,
        layout,
        part -> {
          if (candidates.containsKey(part.key())) {
            keys.merge(part.key(), part, Share::plus);
          }
        });
    Comparator<Share> largestFirst =
        Comparator.comparingLong(Share::bytes).reversed().thenComparing(Share::key);
    return new SplitPreview(
        List.copyOf(partitions), keys.values().stream().sorted(largestFirst).limit(SHOWN).toList());
  }

  /** Keeps the heaviest keys, by the frequent-items algorithm of Misra and Gries. */
  private static void prune(Map<String, Long> weights, int capacity) {
    long median = weights.values().stream().sorted().skip(capacity).findFirst().orElseThrow();
    weights.replaceAll((_, weight) -> weight - median);
    weights.values().removeIf(weight -> weight <= 0);
  }

  private static void visit(Path file, PartitionLayout layout, Consumer<Share> parts)
      throws IOException {
    BackupContents.visit(
        file,
        new BackupContents.Visitor() {
          private String lastWithRows = "";
          private String lastWithSnapshots = "";

          @Override
          public void page(ExportedPage page) {
            // An entity's snapshots are in one page, and its rows begin in the same or the next.
            Set<String> counted = new HashSet<>(Set.of(lastWithSnapshots));
            for (ExportedPage.Snapshot saved : page.snapshots()) {
              lastWithSnapshots = saved.persistenceId();
              boolean isNew = counted.add(lastWithSnapshots);
              add(lastWithSnapshots, isNew, 0, saved.bytes().length);
            }
            for (ExportedPage.Row row : page.rows()) {
              if (row.isEvent()) {
                boolean isNew = !row.key().equals(lastWithRows) && !counted.contains(row.key());
                lastWithRows = row.key();
                add(row.key(), isNew, 1, row.payload().length);
              }
            }
          }

          private void add(String entity, boolean isNew, int events, int bytes) {
            String id = Keys.idOf(entity);
            parts.accept(
                new Share(layout.partitionOf(id), layout.keyOf(id), isNew ? 1 : 0, events, bytes));
          }

          @Override
          public void store(List<StoreRow> rows) {
            // Its keys are spread by their own hash.
          }
        });
  }
}
