package dev.converge.multinode.bank;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.JsonHttp;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes transfers at nodes and on devices. A request without a result is repeated with its key at
 * the next node, so every transfer is acknowledged in the end, and must count exactly once.
 */
final class Tellers implements AutoCloseable {
  private static final int THREADS = 4;
  private static final long RETRY_MILLIS = 50;

  private final Books books;
  private final List<JsonHttp> nodes;
  private final List<Phone> phones;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Queue<Transfer> acknowledged = new ConcurrentLinkedQueue<>();
  private final AtomicInteger retries = new AtomicInteger();

  Tellers(Books books, List<JsonHttp> nodes, List<Phone> phones) {
    this.books = books;
    this.nodes = nodes;
    this.phones = phones;
  }

  /** Makes transfers, and runs an action when a third of them are made and others are in flight. */
  void during(int count, Runnable action) {
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Transfer transfer = books.next();
      calls.add(CompletableFuture.runAsync(() -> make(transfer), threads));
    }
    calls.get(count / 3).join();
    action.run();
    calls.forEach(CompletableFuture::join);
  }

  /** Of five transfers, two are made on devices, and one is sent to two nodes. */
  private void make(Transfer transfer) {
    int kind = transfer.number() % 5;
    if (kind < phones.size()) {
      phones.get(kind).make(transfer);
      return;
    }
    send(transfer, transfer.number());
    if (kind == 4) {
      send(transfer, transfer.number() + 1);
    }
    acknowledged.add(transfer);
  }

  /** Sends a transfer until a node has acknowledged it, beginning with the given one. */
  void send(Transfer transfer, int first) {
    long end = System.nanoTime() + BankTest.LIMIT.toNanos();
    for (int node = first; ; node++) {
      String failure;
      try {
        JsonHttp.Answer answer = attempt(transfer, node % nodes.size());
        if (answer.status() == 200) {
          return;
        }
        assertThat(answer.status()).as("%s: %s", transfer, answer.body()).isIn(409, 503);
        failure = answer.body().toString();
      } catch (UncheckedIOException e) {
        failure = e.toString();
      }
      if (System.nanoTime() > end || threads.isShutdown()) {
        throw new AssertionError("no node has accepted " + transfer + ": " + failure);
      }
      retries.incrementAndGet();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
    }
  }

  JsonHttp.Answer attempt(Transfer transfer, int node) {
    return nodes.get(node).postOnce("/v1/batch", transfer.request(), transfer.key());
  }

  /** Repeats the requests from a transfer on, as a caller must after a restore. */
  void repeatFrom(int number) {
    acknowledged.stream()
        .filter(transfer -> transfer.number() >= number)
        .map(it -> CompletableFuture.runAsync(() -> send(it, it.number()), threads))
        .toList()
        .forEach(CompletableFuture::join);
  }

  int retries() {
    return retries.get();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
