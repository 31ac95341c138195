package dev.converge.node.index.internal;

import dev.converge.node.index.internal.Found.Present;
import dev.converge.node.index.internal.IndexWire.EntriesRequest;
import dev.converge.node.index.internal.IndexWire.StatesRequest;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The entries and states of candidates, read from their hosts in batches. The candidates themselves
 * are objects of the worker that has the request, so it checks each state. Single-threaded; blocks.
 */
final class RegionEntries implements CandidateEntries {
  private final RegionSearch hosts;
  private final PartitionLayout layout;
  private final IndexDefinition index;
  private final boolean mustBeCurrent;

  RegionEntries(
      RegionSearch hosts, PartitionLayout layout, IndexDefinition index, boolean mustBeCurrent) {
    this.hosts = hosts;
    this.layout = layout;
    this.index = index;
    this.mustBeCurrent = mustBeCurrent;
  }

  @Override
  public List<Position> of(List<String> ids) {
    List<CompletableFuture<List<Position>>> calls = new ArrayList<>();
    ids.stream()
        .collect(Collectors.groupingBy(layout::partitionOf))
        .forEach((partition, its) -> {
          EntriesRequest request = new EntriesRequest(hosts.target(), mustBeCurrent, its);
          calls.add(hosts.call(IndexWire.ENTRIES, partition, request));
        });
    List<Position> entries = new ArrayList<>();
    calls.forEach(call -> entries.addAll(call.join()));
    return entries;
  }

  @Override
  public Iterator<Optional<Present>> states(List<Position> entries) {
    Map<Integer, PartitionStates> readers = new HashMap<>();
    entries.stream()
        .collect(Collectors.groupingBy(this::partitionOf))
        .forEach((partition, its) -> readers.put(partition, new PartitionStates(partition, its)));
    return entries.stream()
        .map(entry -> Objects.requireNonNull(readers.get(partitionOf(entry))).next())
        .iterator();
  }

  private int partitionOf(Position entry) {
    return layout.partitionOf(entry.id());
  }

  /** The states of one partition's entries, in order. The first batch is requested at once. */
  private final class PartitionStates {
    private final int partition;
    private final List<Position> entries;
    private CompletableFuture<Iterator<Optional<byte[]>>> batch;
    private int taken;

    PartitionStates(int partition, List<Position> entries) {
      this.partition = partition;
      this.entries = entries;
      this.batch = fetch(partition, entries);
    }

    Optional<Present> next() {
      if (!batch.join().hasNext()) {
        batch = fetch(partition, entries.subList(taken, entries.size()));
      }
      taken++;
      Optional<Object> state = batch.join().next().map(index::decode);
      return state.map(it -> new Present(it, index.json(it)));
    }
  }

  private CompletableFuture<Iterator<Optional<byte[]>>> fetch(
      int partition, List<Position> entries) {
    StatesRequest request = new StatesRequest(hosts.target(), hosts.bytesOfEach(), entries);
    return hosts.call(IndexWire.STATES, partition, request).thenApply(List::iterator);
  }
}
