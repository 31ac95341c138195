package dev.converge.examples.actors;

import static dev.converge.examples.actors.TwoNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.actors.AuctionProtocol.Bid;
import dev.converge.examples.actors.AuctionProtocol.Close;
import dev.converge.examples.actors.AuctionProtocol.GetLot;
import dev.converge.examples.actors.AuctionProtocol.Lot;
import dev.converge.examples.actors.CartProtocol.AddItem;
import dev.converge.examples.actors.CartProtocol.Command;
import dev.converge.examples.actors.CartProtocol.GetItems;
import dev.converge.examples.actors.CartProtocol.Items;
import dev.converge.examples.actors.CartProtocol.SetQuantity;
import dev.converge.examples.actors.converge.Auction;
import dev.converge.examples.actors.converge.Cart;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One auction and one cart, each on Pekko's Replicated Event Sourcing and on Converge. */
@Tag("integration")
class SameScenarioTest {
  private static final Path SOURCES = Path.of("src/test/java/dev/converge/examples/actors");

  private static TwoNodes converge;
  private static StockReplicas stock;

  @BeforeAll
  static void start() throws Exception {
    converge = new TwoNodes(Auction.TYPE, Cart.TYPE);
    stock = new StockReplicas(converge.kit);
  }

  @AfterAll
  static void stop() {
    converge.close();
  }

  @AfterEach
  void heal() {
    partition(false);
  }

  private static void partition(boolean begins) {
    converge.partition(begins);
    stock.partition(begins);
  }

  private static <C> List<ActorRef<C>> spawn(Function<Entities, Behavior<C>> behavior) {
    return converge.nodes.nodes().stream()
        .map(node -> converge.kit.spawn(behavior.apply(node.entities())))
        .toList();
  }

  private static List<ActorRef<AuctionProtocol.Command>> auctions(String on, String id) {
    return on.equals("converge")
        ? spawn(entities -> Auction.create(id, entities))
        : stock.spawn(self ->
            dev.converge.examples.actors.pekko.Auction.create(
                id, self, Set.copyOf(StockReplicas.IDS)));
  }

  private static List<ActorRef<CartProtocol.Command>> carts(String on, String id) {
    return on.equals("converge")
        ? converge.nodes.nodes().stream()
            .map(node -> node.system().systemActorOf(Cart.create(id), "cart-" + id, Props.empty()))
            .toList()
        : stock.spawn(self ->
            dev.converge.examples.actors.pekko.Cart.create(
                id, self, Set.copyOf(StockReplicas.IDS)));
  }

  private static <C, R> R ask(ActorRef<C> actor, Function<ActorRef<R>, C> command) {
    TestProbe<R> probe = converge.kit.createTestProbe();
    actor.tell(command.apply(probe.ref()));
    return probe.receiveMessage();
  }

  private static StatusReply<Done> bid(
      ActorRef<AuctionProtocol.Command> at, String by, int amount) {
    return ask(at, replyTo -> new Bid(by, amount, replyTo));
  }

  private static Lot lot(ActorRef<AuctionProtocol.Command> at) {
    return ask(at, GetLot::new);
  }

  private static StatusReply<Items> add(
      ActorRef<CartProtocol.Command> at, String item, int quantity) {
    return ask(at, replyTo -> new AddItem(item, quantity, replyTo));
  }

  private static Items items(ActorRef<CartProtocol.Command> at) {
    return ask(at, GetItems::new);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pekko", "converge"})
  void anAuctionCountsTheBidsOfBothSidesOfAPartition(String on) throws Exception {
    var replicas = auctions(on, "vase");
    var a = replicas.get(0);
    var b = replicas.get(1);
    assertThat(lot(b)).isEqualTo(new Lot(true, "", 0));
    assertThat(bid(a, "ada", 10)).isEqualTo(StatusReply.ack());
    eventually(() -> lot(b), new Lot(true, "ada", 10));
    assertThat(bid(b, "bob", 10).getError()).hasMessage("bid more than 10");

    partition(true);
    assertThat(bid(a, "ada", 20)).isEqualTo(StatusReply.ack());
    assertThat(bid(b, "bob", 30)).isEqualTo(StatusReply.ack());
    Lot closed = ask(a, Close::new);
    assertThat(closed).isEqualTo(new Lot(false, "ada", 20));
    partition(false);

    for (var replica : replicas) {
      eventually(() -> lot(replica), new Lot(false, "bob", 30));
      assertThat(bid(replica, "eve", 99).getError()).hasMessage("closed");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pekko", "converge"})
  void aCartKeepsTheAdditionsOfBothSidesOfAPartition(String on) throws Exception {
    var replicas = carts(on, "shared");
    var a = replicas.get(0);
    var b = replicas.get(1);
    assertThat(add(b, "tea", 0).getError()).hasMessage("the quantity must be positive");
    assertThat(add(a, "tea", 1).getValue()).isEqualTo(new Items(Map.of("tea", 1)));
    eventually(() -> items(b), new Items(Map.of("tea", 1)));

    partition(true);
    assertThat(add(a, "tea", 2).getValue()).isEqualTo(new Items(Map.of("tea", 3)));
    assertThat(add(b, "tea", 4).getValue()).isEqualTo(new Items(Map.of("tea", 5)));
    add(b, "milk", 1);
    partition(false);

    for (var replica : replicas) {
      eventually(() -> items(replica), new Items(Map.of("tea", 7, "milk", 1)));
    }
  }

  /** Returns each replica's tea, after both have set it concurrently and have all events. */
  private static List<Integer> teaAfterConcurrentSets(String on) throws Exception {
    var replicas = carts(on, "contested");
    replicas.forEach(SameScenarioTest::items);
    partition(true);
    for (int i = 0; i < 2; i++) {
      int quantity = i + 2;
      Items set = ask(replicas.get(i), replyTo -> new SetQuantity("tea", quantity, replyTo));
      assertThat(set.quantities()).containsEntry("tea", quantity);
      add(replicas.get(i), "marker", 1);
    }
    partition(false);
    for (var replica : replicas) {
      eventually(() -> items(replica).quantities().get("marker"), 2);
    }
    return replicas.stream().map(replica -> items(replica).quantities().get("tea")).toList();
  }

  @Test
  void aHandlerThatDoesNotCommuteDivergesOnPekkoAndConvergesOnConverge() throws Exception {
    assertThat(teaAfterConcurrentSets("pekko")).containsExactly(3, 2);
    assertThat(teaAfterConcurrentSets("converge")).isIn(List.of(3, 3), List.of(2, 2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Auction.java", "Cart.java"})
  void theVersionsDifferInAtMost25LinesBesidesImports(String file) throws IOException {
    List<String> before = linesOf(SOURCES.resolve("pekko").resolve(file));
    List<String> after = linesOf(SOURCES.resolve("converge").resolve(file));
    int[][] common = new int[before.size() + 1][after.size() + 1];
    for (int i = 1; i <= before.size(); i++) {
      for (int j = 1; j <= after.size(); j++) {
        common[i][j] =
            before.get(i - 1).equals(after.get(j - 1))
                ? common[i - 1][j - 1] + 1
                : Math.max(common[i - 1][j], common[i][j - 1]);
      }
    }

    int removedAndAdded = before.size() + after.size() - 2 * common[before.size()][after.size()];
    assertThat(removedAndAdded).isBetween(1, 25);
  }

  private static List<String> linesOf(Path file) throws IOException {
    return Files.readAllLines(file).stream().filter(line -> !line.startsWith("import ")).toList();
  }

  @Test
  void theGuideQuotesOnlyCodeThatIsCompiled() throws IOException {
    StringBuilder compiled = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of("src"))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
        compiled.append(Files.readString(file).replaceAll("\\s", ""));
      }
    }
    String guide = Files.readString(Path.of("../docs/pekko.md"));
    List<String> samples =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(guide.substring(0, guide.indexOf("## Running in an existing cluster")))
            .results()
            .map(block -> block.group(1))
            .toList();

    assertThat(samples)
        .hasSizeGreaterThan(3)
        .filteredOn(sample -> compiled.indexOf(sample.replaceAll("\\s", "")) < 0)
        .isEmpty();
  }

  @Test
  void anEntityReferenceAndTheTestKitWorkAsTheGuideShows() {
    ConvergeNode node = converge.node(0);
    Duration timeout = TwoNodes.LIMIT;

    ReplicatedEntityRef<Command> cart = node.entityRefFor(Cart.TYPE, "c1");
    CompletionStage<Items> items =
        cart.askWithStatus(replyTo -> new AddItem("tea", 2, replyTo), timeout);
    assertThat(TwoNodes.join(items)).isEqualTo(new Items(Map.of("tea", 2)));

    var kit = EntityTestKit.of(Cart.TYPE, "a", "b");
    kit.at("a").run(new SetQuantity("tea", 2, ReplicatedEventSourcing.noReply()));
    kit.at("b").run(new SetQuantity("tea", 3, ReplicatedEventSourcing.noReply()));
    kit.deliverAll().assertConverged();
    assertThat(kit.at("a").state()).isEqualTo(new Items(Map.of("tea", 3)));
  }
}
