package dev.converge.multinode.nemesis;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.JsonHttp;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;

/** Threads that each repeat a step at one node, and that can all keep quiet for a while. */
final class Callers implements AutoCloseable {
  final MultiNode group;
  private final Random seeds;
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private final ReadWriteLock writing = new ReentrantReadWriteLock(true);
  private volatile boolean isStopping;

  Callers(MultiNode group, long seed) {
    this.group = group;
    this.seeds = new Random(seed);
  }

  URI uri(String node) {
    return URI.create("http://127.0.0.1:" + group.servicePort(node));
  }

  JsonHttp http(String node) {
    return new JsonHttp(uri(node).toString());
  }

  /** Repeats a step at each node, except in quiet periods. */
  void write(int meanPauseMillis, BiConsumer<String, Random> step) {
    read(
        meanPauseMillis,
        (node, random) -> {
          writing.readLock().lock();
          try {
            step.accept(node, random);
          } finally {
            writing.readLock().unlock();
          }
        });
  }

  /** Repeats a step at each node. */
  void read(int meanPauseMillis, BiConsumer<String, Random> step) {
    for (String node : group.names()) {
      Random random = new Random(seeds.nextLong());
      Runnable loop =
          () -> {
            for (; !isStopping; Nemesis.pause(random.nextInt(2 * meanPauseMillis))) {
              try {
                step.accept(node, random);
              } catch (UncheckedIOException _) {
                // The node is down.
              }
            }
          };
      threads.add(CompletableFuture.runAsync(loop, Thread.ofPlatform().daemon()::start));
    }
  }

  /** Runs a task while no step writes, and so none holds a lease. */
  void keepQuietDuring(Runnable task) {
    writing.writeLock().lock();
    try {
      task.run();
    } finally {
      writing.writeLock().unlock();
    }
  }

  /** Waits for the running steps, and throws if one has failed. */
  void stop() {
    isStopping = true;
    threads.forEach(it -> it.orTimeout(AccountLoad.LIMIT.toSeconds(), TimeUnit.SECONDS).join());
  }

  @Override
  public void close() {
    isStopping = true;
  }
}
