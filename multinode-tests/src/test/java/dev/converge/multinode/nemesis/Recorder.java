package dev.converge.multinode.nemesis;

import dev.converge.multinode.history.Fault;
import dev.converge.multinode.history.HistoryFile;
import dev.converge.multinode.history.Operation;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Writes a history down as it happens. Thread-safe. */
final class Recorder implements AutoCloseable {
  private final HistoryFile file;
  private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final long start = System.nanoTime();

  Recorder(Path path) {
    this.file = HistoryFile.create(path);
  }

  /** Microseconds since the beginning. */
  long now() {
    return (System.nanoTime() - start) / 1_000;
  }

  void add(Operation operation) {
    file.add(operation);
    operations.add(operation);
  }

  void add(Fault fault) {
    file.add(fault);
    faults.add(fault);
  }

  /** Returns the completed operations that began at or after a time, in that order. */
  List<Operation> since(long micros) {
    return operations.stream()
        .filter(it -> it.from() >= micros)
        .sorted(Comparator.comparingLong(Operation::from))
        .toList();
  }

  HistoryFile.Content history() {
    return new HistoryFile.Content(since(0), List.copyOf(faults));
  }

  @Override
  public void close() {
    file.close();
  }
}
