package dev.converge.replica.connection;

import dev.converge.replica.remote.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A region in which the test places the partitions. A call without a host stays pending. */
public final class MemoryRegion {
  final String name;
  final List<Worker> workers = new CopyOnWriteArrayList<>();
  final Map<Integer, Worker> hosts = new ConcurrentHashMap<>();
  final AtomicInteger calls = new AtomicInteger();
  public final List<CompletableFuture<byte[]>> pending = new CopyOnWriteArrayList<>();

  public MemoryRegion(String name) {
    this.name = name;
  }

  /** Adds a worker that hosts a partition. */
  public Worker hostOf(int partition) {
    return hosts.computeIfAbsent(partition, any -> join());
  }

  public Worker join() {
    Worker worker = new Worker(name + "-" + (workers.size() + 1));
    workers.add(worker);
    return worker;
  }

  public final class Worker implements Region {
    private final String id;
    private final Map<String, Handler> services = new ConcurrentHashMap<>();
    private final Map<String, Supplier<String>> facts = new ConcurrentHashMap<>();

    private Worker(String id) {
      this.id = id;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public String worker() {
      return id;
    }

    @Override
    public Path sharedDir() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<byte[]> call(
        int partition, String service, byte[] request, Delivery delivery, Duration timeout) {
      calls.incrementAndGet();
      Worker host = hosts.get(partition);
      if (host == null) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        pending.add(response);
        return response;
      }
      return Objects.requireNonNull(host.services.get(service))
          .handle(new Request(partition, id, timeout, request));
    }

    @Override
    public CompletionStage<byte[]> callWorker(
        String worker, String service, byte[] request, Duration timeout) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void serve(String service, Handler handler) {
      services.put(service, handler);
    }

    @Override
    public Optional<Hold> hold(int partition) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<WorkerState> workers() {
      return workers.stream().map(Worker::state).toList();
    }

    private WorkerState state() {
      Map<String, String> values = new HashMap<>();
      facts.forEach((fact, value) -> values.put(fact, value.get()));
      return new WorkerState(id, 1, "Up", true, List.of(), values);
    }

    @Override
    public void publish(String fact, Supplier<String> value) {
      facts.put(fact, value);
    }
  }
}
