package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.DocumentClient.Document;
import dev.converge.client.EntityClient;
import dev.converge.client.EntityPage;
import dev.converge.client.Find;
import dev.converge.client.GroupPage;
import dev.converge.client.IndexInfo;
import dev.converge.client.ProblemException;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.testing.Loopback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Index queries and lists with states, from the Java client to a real node. */
@Timeout(120)
@Tag("integration")
@Tag("any-partitions")
class FindOverHttpTest {
  private static final String SECRET = "a-long-token-of-";
  private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");
  private static final Find OF_ADA = Find.by("by-customer").equal("ada");

  @TempDir static Path folder;
  private static ConvergeNode node;
  private static ConvergeClient operator;
  private static ConvergeClient narrow;
  private static EntityClient orders;

  @BeforeAll
  static void start() throws Exception {
    Peer self = Loopback.peer("node-1");
    Files.write(
        folder.resolve("tokens"),
        List.of(
            token("ops", Role.OPERATE, Scopes.ALL),
            token("eu", Role.READ, new Scopes(List.of(), List.of("order:eu/", "sale:eu/")))));
    String settings =
        Loopback.closed(self, folder.resolve("node-1"))
            + """
            converge {
              peers = []
              security.tokens-file = "DIR/tokens"
              documents { order { resolver = last-writer-wins }, scan { resolver = last-writer-wins } }
              indexes.order { by-customer = [fields.customer, fields.placedAt], by-zip = [fields.zip] }
              indexes.scan { by-n = [fields.n] }
              documents.letter.resolver = last-writer-wins
              indexes.letter.words = [text(fields.text)]
              documents.sale.resolver = last-writer-wins
              indexes.sale { words = [text(fields.item)], by-shop = [lower(fields.shop), fields.price] }
            }
            """
                .replace("DIR", folder.toString());
    LoadedConfig config = ConfigLoader.load(Files.writeString(folder.resolve("a.conf"), settings));
    node = ConvergeNode.start(config.node());
    operator = client(self, "ops");
    narrow = client(self, "eu");
    orders = operator.entities("order");
    for (int i = 0; i < 6; i++) {
      // Half of the times have a fraction, so their strings do not sort like the times.
      place((i % 2 == 0 ? "eu/" : "us/") + i, "ada", NOON.plusMillis(500L * i), "0" + i);
    }
    place("eu/6", "a,\"b\" &+ü", NOON, 6);
    place("eu/deleted", "ada", NOON, "00");
    join(orders.run("eu/deleted", Command.of("delete")));
    place("eu/erased", "ada", NOON, "00");
    join(orders.erase("eu/erased", "a test"));
    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(() -> join(orders.count(OF_ADA)) == 6);
  }

  @AfterAll
  static void stop() {
    operator.close();
    narrow.close();
    node.stop();
  }

  private static String token(String name, Role role, Scopes scopes) {
    return Token.of(new Principal(name, role, scopes, Optional.empty()), SECRET + name).line();
  }

  private static ConvergeClient client(Peer self, String name) {
    return ConvergeClient.builder()
        .nodes(List.of(URI.create("http://" + self.http())))
        .token(() -> SECRET + name)
        .build();
  }

  private static void place(String id, String customer, Instant time, Object zip) {
    join(
        operator
            .document("order", id)
            .patch(Map.of("customer", customer, "placedAt", time.toString(), "zip", zip)));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static List<String> ids(EntityClient entities, Find query) {
    return entities.pages(query).flatMap(page -> page.ids().stream()).toList();
  }

  @Test
  void aQueryIsPagedInBothDirections() {
    assertThat(ids(orders, OF_ADA.limit(4)))
        .containsExactly("eu/0", "us/1", "eu/2", "us/3", "eu/4", "us/5");
    assertThat(ids(orders, OF_ADA.limit(1).descending().withoutStates()))
        .containsExactly("us/5", "eu/4", "us/3", "eu/2", "us/1", "eu/0");
    EntityPage.Item first = join(orders.find(OF_ADA)).entities().get(0);
    assertThat(first.state()).isEqualTo(join(orders.get("eu/0")).state());
    assertThat(first.state(Document.class).fields()).containsKey("customer");
  }

  @Test
  void boundsAreInclusiveOrExclusive() {
    Instant lower = NOON.plusMillis(500);
    Instant upper = NOON.plusSeconds(2);
    assertThat(ids(orders, OF_ADA.from(lower).to(upper)))
        .containsExactly("us/1", "eu/2", "us/3", "eu/4");
    assertThat(ids(orders, OF_ADA.above(lower).below(upper).descending()))
        .containsExactly("us/3", "eu/2");
    assertThat(join(orders.count(OF_ADA.above(lower).limit(1)))).isEqualTo(4);
  }

  @Test
  void valuesKeepTheirTypesAndCharacters() {
    assertThat(ids(orders, Find.by("by-customer").equal("a,\"b\" &+ü").equal(NOON)))
        .containsExactly("eu/6");
    assertThat(ids(orders, Find.by("by-zip").equal("03"))).containsExactly("us/3");
    assertThat(ids(orders, Find.by("by-zip").equal(3))).isEmpty();
    assertThat(ids(orders, Find.by("by-zip").equal(6.0))).containsExactly("eu/6");
  }

  @Test
  void aNarrowTokenFindsCountsAndListsOnlyItsScope() {
    EntityClient own = narrow.entities("order");
    assertThat(ids(own, OF_ADA.limit(1))).containsExactly("eu/0", "eu/2", "eu/4");
    assertThat(join(own.count(OF_ADA))).isEqualTo(3);
    assertThat(join(own.count(OF_ADA.prefix("us/")))).isZero();
    assertThat(ids(own, Find.all())).containsExactly("eu/0", "eu/2", "eu/4", "eu/6");
    assertThat(ids(narrow.entities("scan"), Find.all())).isEmpty();
  }

  @Test
  void aListWithStatesOmitsDeletedDocuments() {
    Find list = Find.all().prefix("eu/").limit(1);
    assertThat(ids(orders, list)).containsExactly("eu/0", "eu/2", "eu/4", "eu/6");
    assertThat(ids(orders, list.withoutStates())).contains("eu/deleted");
  }

  @Test
  void largeStatesArriveInSeveralPagesAndASessionFindsItsWrites() {
    List<String> written = new ArrayList<>();
    for (int n = 10; n < 32; n++) {
      written.add("s" + n);
      join(operator.document("scan", "s" + n).patch(Map.of("n", n, "text", "x".repeat(900_000))));
    }
    for (Find query : List.of(Find.by("by-n"), Find.all())) {
      List<List<String>> pages =
          operator.entities("scan").pages(query).map(EntityPage::ids).toList();
      assertThat(pages).hasSizeGreaterThan(1);
      assertThat(pages.stream().flatMap(List::stream).toList()).isEqualTo(written);
    }
  }

  @Test
  void aCountOfAllDocumentsOmitsTheDeletedOnesLikeTheirList() {
    Find list = Find.all().prefix("eu/");
    assertThat(join(orders.count(list))).isEqualTo(4);
    assertThat(join(orders.count(list.withoutStates())))
        .isEqualTo(ids(orders, list.withoutStates()).size());
  }

  private static void sell(String id, String shop, String item, Object price) {
    join(operator.document("sale", id).patch(Map.of("shop", shop, "item", item, "price", price)));
  }

  @Test
  void searchesAndSumsAreExactAndStayWithinAScope() {
    sell("eu/1", "Oslo", "Green tea", new BigDecimal("0.10"));
    sell("eu/2", "OSLO", "Tea, green & \"fresh\"", new BigDecimal("1234567890123456789.2"));
    sell("us/3", "Reno", "Tea", 5);
    sell("us/4", "Reno", "Teapot", "12.50");
    EntityClient sales = operator.entities("sale");
    EntityClient own = narrow.entities("sale");
    Find words = Find.by("words").limit(1);

    assertThat(ids(sales, words.search("TEA"))).containsExactly("us/3", "eu/1", "eu/2");
    assertThat(ids(sales, words.searchPhrase("green & tea"))).containsExactly("eu/1");
    assertThat(join(sales.count(words.searchPrefixes("te")))).isEqualTo(4);
    assertThat(join(own.count(words.searchPrefixes("te")))).isEqualTo(2);
    assertThat(ids(own, words.searchPrefixes("te"))).containsExactly("eu/1", "eu/2");

    Find shops = Find.by("by-shop").limit(1);
    GroupPage first = join(sales.aggregate(shops, 1));
    assertThat(first.groups().get(0).key().get(0).asText()).isEqualTo("oslo");
    assertThat(first.groups().get(0).sum()).contains(new BigDecimal("1234567890123456789.3"));
    GroupPage second = join(sales.aggregate(shops.after(first.next().orElseThrow()), 1));
    assertThat(second.groups().get(0).sum()).isEmpty();
    assertThat(second.groups().get(0).sumOfNumbers()).isEqualTo(BigDecimal.valueOf(5));
    assertThat(second.next()).isEmpty();
    assertThat(join(own.aggregate(shops, 1)).groups()).isEqualTo(first.groups());
    assertThat(join(own.aggregate(shops, 1)).next()).isEmpty();
    assertThat(join(own.aggregate(shops.equal("RENO"), 0)).groups().get(0).count()).isZero();
  }

  @Test
  void theWordsOfAnErasedDocumentLeaveTheIndexFiles() {
    EntityClient letters = operator.entities("letter");
    Find name = Find.by("words").search("zwyssig");
    join(operator.document("letter", "l1").patch(Map.of("text", "Zwyssig")));
    assertThat(join(letters.count(name))).isEqualTo(1);
    assertThat(indexFilesContain("zwyssig")).isTrue();

    join(letters.erase("l1", "a test"));
    assertThat(ids(letters, name)).isEmpty();
    await().atMost(Duration.ofSeconds(90)).until(() -> !indexFilesContain("zwyssig"));
  }

  private static boolean indexFilesContain(String word) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(it -> it.toString().contains("indexes.db")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(word)) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException e) {
      return true; // a file has disappeared during the walk
    }
  }

  @Test
  void aQueryThatDoesNotFitTheKindOfItsIndexNamesTheParameter() {
    EntityClient sales = operator.entities("sale");
    Find tea = Find.by("words").search("tea");
    String foreign = join(orders.find(OF_ADA.limit(1))).next().orElseThrow();
    assertThat(
            List.<CompletionStage<?>>of(
                sales.find(Find.by("words")),
                sales.find(Find.by("by-shop").search("tea")),
                sales.find(Find.all().search("tea")),
                sales.find(tea.search("x".repeat(1_001))),
                sales.find(tea.equal("a")),
                sales.find(tea.descending()),
                sales.find(tea.after(foreign)),
                sales.aggregate(Find.by("words"), 0),
                sales.aggregate(Find.all(), 0),
                sales.aggregate(Find.by("by-shop"), 3)))
        .map(stage ->
            ((ProblemException) catchThrowable(() -> join(stage)).getCause()).field().orElse(""))
        .containsExactly(
            "search", "search", "search", "search", "equal", "order", "after", "index", "index",
            "group");
  }

  @Test
  void anInvalidCursorIsABadRequest() {
    for (String cursor : List.of("not a cursor", "AAAA")) {
      assertThatThrownBy(() -> ids(orders, OF_ADA.after(cursor)))
          .isInstanceOfSatisfying(
              ProblemException.class, problem -> assertThat(problem.field()).hasValue("after"));
    }
  }

  @Test
  void theIndexesOfATypeAreListed() {
    List<IndexInfo> indexes = join(orders.indexes());
    assertThat(indexes.stream().map(IndexInfo::name).toList())
        .containsExactlyInAnyOrder("by-customer", "by-zip");
    assertThat(indexes)
        .anyMatch(index ->
            index.isReady() && index.paths().equals(List.of("fields.customer", "fields.placedAt")));
    assertThat(join(operator.entities("cart").indexes())).isEmpty();
  }
}
