import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.CartClient;
import dev.converge.client.ConvergeClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Fills carts with real baskets for compare.mjs: 32 carts at a time, one item after the other, each
 * cart at one node. etcd gets a put of the whole cart for each item, without a read or a
 * comparison.
 *
 * <p>The arguments are the file of baskets, {@code converge} or {@code etcd}, and the nodes' URLs.
 * Each line of input is a number of seconds, and is answered with the number of items that were
 * added, their rate, and their p99 in milliseconds.
 */
final class Baskets {
  private static final int CARTS_AT_A_TIME = 32;

  /** Adds an item to one cart. */
  private interface Cart extends Function<String, CompletionStage<?>> {}

  private final List<List<String>> baskets;
  private final IntFunction<Cart> carts;
  private final AtomicInteger next = new AtomicInteger();
  private final Queue<Long> latencies = new ConcurrentLinkedQueue<>();

  private Baskets(List<List<String>> baskets, IntFunction<Cart> carts) {
    this.baskets = baskets;
    this.carts = carts;
  }

  public static void main(String[] args) throws IOException {
    List<URI> nodes = Stream.of(args).skip(2).map(URI::create).toList();
    Baskets load =
        new Baskets(
            read(Path.of(args[0])), args[1].equals("etcd") ? inEtcd(nodes) : inConverge(nodes));
    IO.println("ready");
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      IO.println(load.run(Integer.parseInt(line)));
    }
  }

  private static List<List<String>> read(Path file) throws IOException {
    try (InputStream csv = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(csv.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> Stream.of(line.split(",")).filter(code -> !code.isBlank()).toList())
          .toList();
    }
  }

  private static IntFunction<Cart> inConverge(List<URI> urls) {
    List<ConvergeClient> nodes = urls.stream().map(ConvergeClient::of).toList();
    return number -> {
      CartClient cart = nodes.get(number % nodes.size()).cart("basket-" + number);
      return item -> cart.add(item, 1);
    };
  }

  private static IntFunction<Cart> inEtcd(List<URI> nodes) {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    return number -> {
      URI put = nodes.get(number % nodes.size()).resolve("/v3/kv/put");
      ObjectNode items = JsonNodeFactory.instance.objectNode();
      return item -> {
        items.put(item, items.path(item).asInt() + 1);
        ObjectNode body =
            items
                .objectNode()
                .put("key", ("basket-" + number).getBytes(StandardCharsets.UTF_8))
                .put("value", items.toString().getBytes(StandardCharsets.UTF_8));
        var request = HttpRequest.newBuilder(put).POST(BodyPublishers.ofString(body.toString()));
        return http.sendAsync(request.build(), BodyHandlers.ofString())
            .thenAccept(
                response -> {
                  if (response.statusCode() != 200) {
                    throw new IllegalStateException("etcd has refused a put: " + response.body());
                  }
                });
      };
    };
  }

  private String run(int seconds) {
    latencies.clear();
    long start = System.nanoTime();
    long until = start + TimeUnit.SECONDS.toNanos(seconds);
    Stream.generate(CompletableFuture<Void>::new)
        .limit(CARTS_AT_A_TIME)
        .peek(done -> nextCart(until, done))
        .toList()
        .forEach(CompletableFuture::join);
    double elapsed = (System.nanoTime() - start) / 1e9;
    List<Long> sorted = latencies.stream().sorted().toList();
    int count = sorted.size();
    return count + " " + count / elapsed + " " + sorted.get(count * 99 / 100) / 1e6;
  }

  private void nextCart(long until, CompletableFuture<Void> done) {
    int number = next.getAndIncrement();
    fill(carts.apply(number), baskets.get(number % baskets.size()).iterator(), until, done);
  }

  private void fill(Cart cart, Iterator<String> items, long until, CompletableFuture<Void> done) {
    long start = System.nanoTime();
    if (start - until >= 0) {
      done.complete(null);
    } else if (!items.hasNext()) {
      nextCart(until, done);
    } else {
      cart.apply(items.next())
          .thenRun(
              () -> {
                latencies.add(System.nanoTime() - start);
                fill(cart, items, until, done);
              })
          .exceptionally(
              error -> {
                done.completeExceptionally(error);
                return null;
              });
    }
  }
}
