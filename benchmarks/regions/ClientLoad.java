import dev.converge.client.ConvergeClient;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.partition.PartitionLayout;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends the requests of shares.mjs with the Java client: in turn a write, a read of an entity and a
 * read of the store. The arguments are the numbers of entities, keys and partitions, and the
 * workers' URLs.
 *
 * <p>Each line of input is {@code client|balancer mixed|grouped COUNT RATE}, where rate 0 means no
 * limit, and is answered with {@code done}. With {@code client}, one client has all URLs. With
 * {@code balancer}, the requests go in turn to clients that have one URL each: the workers receive
 * what a round-robin load balancer would send, and no proxy competes with them for the cores. Each
 * request has its own session, because the size of a shared one would depend on the route.
 *
 * <p>{@code grouped} sorts the same requests by partition, and has the balancer change its worker
 * only after many. A busy worker then receives the whole rate, as a lone one does.
 */
final class ClientLoad {
  private static final int IN_FLIGHT = 32;
  private static final int COUNTERS = 997;

  /** The consecutive requests that the balancer sends to one worker if they are grouped. */
  private static final int TURN = 100;

  private final int entities;
  private final int keys;
  private final PartitionLayout layout;
  private final long[] writes = new long[COUNTERS];
  private long sent;

  private record Request(int partition, Function<ConvergeClient, CompletionStage<?>> send) {}

  private ClientLoad(int entities, int keys, int partitions) {
    this.entities = entities;
    this.keys = keys;
    this.layout = new PartitionLayout(partitions, 1);
  }

  public static void main(String[] args) throws IOException {
    int[] sizes = Stream.of(args).limit(3).mapToInt(Integer::parseInt).toArray();
    ClientLoad load = new ClientLoad(sizes[0], sizes[1], sizes[2]);
    URI[] urls = Stream.of(args).skip(3).map(URI::create).toArray(URI[]::new);
    List<ConvergeClient> routing = List.of(ConvergeClient.of(urls));
    List<ConvergeClient> inTurn = Stream.of(urls).map(ConvergeClient::of).toList();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ");
      List<ConvergeClient> clients = words[0].equals("client") ? routing : inTurn;
      boolean isGrouped = words[1].equals("grouped");
      load.run(clients, isGrouped, Integer.parseInt(words[2]), Integer.parseInt(words[3]));
      System.out.println("done");
    }
    load.verify(routing.get(0));
    System.out.println("done");
  }

  private void run(List<ConvergeClient> clients, boolean isGrouped, int count, int rate) {
    List<Request> requests = new ArrayList<>();
    while (requests.size() < count) {
      requests.add(request(sent++));
    }
    if (isGrouped) {
      requests.sort(Comparator.comparingInt(Request::partition));
    }
    Semaphore free = new Semaphore(IN_FLIGHT);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    long began = System.nanoTime();
    for (int i = 0; i < count && failure.get() == null; i++) {
      long due = rate == 0 ? began : began + 1_000_000_000L * i / rate;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      free.acquireUninterruptibly();
      ConvergeClient client = clients.get((isGrouped ? i / TURN : i) % clients.size());
      requests
          .get(i)
          .send()
          .apply(client.newSession())
          .whenComplete(
              (result, error) -> {
                failure.compareAndSet(null, error);
                free.release();
              });
    }
    free.acquireUninterruptibly(IN_FLIGHT);
    if (failure.get() != null) {
      throw new IllegalStateException("a request has failed", failure.get());
    }
  }

  private Request request(long number) {
    long scattered = number * 7919;
    if (number % 3 == 0) {
      int counter = (int) (number % COUNTERS);
      writes[counter]++;
      String id = "w" + counter;
      return new Request(layout.partitionOf(id), client -> client.counter(id).increment(1));
    }
    if (number % 3 == 1) {
      String id = "e" + scattered % entities;
      return new Request(layout.partitionOf(id), client -> client.counter(id).get());
    }
    String key = "k" + scattered % keys;
    return new Request(
        Buckets.partitionOf(Buckets.of(key), layout.count()),
        client -> client.store().get(key).thenApply(value -> value.orElseThrow()));
  }

  private void verify(ConvergeClient client) {
    for (int i = 0; i < COUNTERS; i++) {
      long value = client.counter("w" + i).get().toCompletableFuture().join().longValue();
      if (value != writes[i]) {
        throw new IllegalStateException(
            "w" + i + " is " + value + " after " + writes[i] + " writes");
      }
    }
  }
}
