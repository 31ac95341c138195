import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.CartClient;
import dev.converge.client.ConvergeClient;
import dev.converge.examples.onlineretail.Basket;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills carts with the baskets of the example online-retail for baskets.sh: 32 carts at a time, one
 * item after the other, each cart at one of three nodes. The arguments are the ports of the first
 * nodes of Converge and etcd.
 *
 * <p>Each line of input is {@code converge|etcd SECONDS}, and is answered with the number of items
 * that were added. etcd gets a put of the whole cart for each, without a read or a comparison.
 */
final class Baskets {
  private static final int CARTS_AT_A_TIME = 32;
  private static final int NODES = 3;
  private static final List<Basket> BASKETS = Basket.read(Basket.ALL);

  /** Adds an item to one cart. */
  private interface Cart extends Function<String, CompletionStage<?>> {}

  private final IntFunction<Cart> carts;
  private final AtomicInteger next = new AtomicInteger();
  private final LongAdder added = new LongAdder();

  private Baskets(IntFunction<Cart> carts) {
    this.carts = carts;
  }

  public static void main(String[] args) throws IOException {
    Baskets converge = new Baskets(inConverge(Integer.parseInt(args[0])));
    Baskets etcd = new Baskets(inEtcd(Integer.parseInt(args[1])));
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ");
      Baskets side = words[0].equals("etcd") ? etcd : converge;
      System.out.println(side.run(Integer.parseInt(words[1])));
    }
  }

  private static URI url(int port) {
    return URI.create("http://127.0.0.1:" + port);
  }

  private static IntFunction<Cart> inConverge(int port) {
    List<ConvergeClient> nodes =
        IntStream.range(0, NODES).mapToObj(i -> ConvergeClient.of(url(port + i))).toList();
    return number -> {
      CartClient cart = nodes.get(number % NODES).cart("basket-" + number);
      return item -> cart.add(item, 1);
    };
  }

  private static IntFunction<Cart> inEtcd(int port) {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    return number -> {
      URI put = url(port + number % NODES).resolve("/v3/kv/put");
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

  private long run(int seconds) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    Stream.generate(CompletableFuture<Void>::new)
        .limit(CARTS_AT_A_TIME)
        .peek(done -> nextCart(until, done))
        .toList()
        .forEach(CompletableFuture::join);
    return added.sumThenReset();
  }

  private void nextCart(long until, CompletableFuture<Void> done) {
    int number = next.getAndIncrement();
    fill(carts.apply(number), BASKETS.get(number % Basket.ALL).codes().iterator(), until, done);
  }

  private void fill(Cart cart, Iterator<String> items, long until, CompletableFuture<Void> done) {
    if (System.nanoTime() - until >= 0) {
      done.complete(null);
    } else if (!items.hasNext()) {
      nextCart(until, done);
    } else {
      cart.apply(items.next())
          .thenRun(added::increment)
          .thenRun(() -> fill(cart, items, until, done))
          .exceptionally(
              error -> {
                done.completeExceptionally(error);
                return null;
              });
    }
  }
}
