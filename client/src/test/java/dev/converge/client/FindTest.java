package dev.converge.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests that queries become, and the pages that responses become. */
class FindTest {
  private static final String LAST_PAGE = "{'ids':['z'],'next':null}";

  private final FakeNode first = new FakeNode(responds(200, LAST_PAGE));
  private final FakeNode second = new FakeNode(responds(200, LAST_PAGE));
  private final ConvergeClient client = ConvergeClient.of(first.url(), second.url());
  private final EntityClient orders = client.entities("order");

  record Order(BigDecimal total, Instant placedAt) {}

  FindTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  private static FakeNode.Script responds(int status, String body, String... headers) {
    return FakeNode.says(status, body.replace('\'', '"'), headers);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  private String lastQuery() {
    String request = first.asked.get(first.asked.size() - 1);
    return URLDecoder.decode(request.substring(request.indexOf('?') + 1), UTF_8);
  }

  @Test
  void valuesAreSentAsJson() {
    Find query =
        Find.by("by-customer")
            .equal("a,\"b\"&c+ü")
            .equal(7)
            .equal(null)
            .above(1)
            .from(Instant.parse("2027-01-01T00:00:00Z"))
            .below(new BigDecimal("0.10000000000000000001"))
            .descending()
            .limit(5);
    join(orders.find(query));
    assertThat(lastQuery())
        .isEqualTo(
            "states=true&index=by-customer&equal=\"a,\\\"b\\\"&c+ü\",7,null"
                + "&from=\"2027-01-01T00:00:00Z\"&below=0.10000000000000000001"
                + "&order=desc&limit=5&read=local");
    join(orders.find(Find.all().withoutStates()));
    assertThat(lastQuery()).isEqualTo("read=local");
  }

  @Test
  void valuesThatNoIndexHoldsAreRejected() {
    for (Object value : List.<Object>of(List.of(List.of(1)), Map.of("a", 1), Double.NaN)) {
      assertThatThrownBy(() -> Find.by("i").equal(value))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("an index value must be");
    }
  }

  @Test
  void aCountIgnoresPagingAndOrder() {
    first.script = responds(200, "{'count':5000000000}");
    Find query = Find.by("i").equal(true).descending().limit(1).after("c");
    assertThat(join(orders.count(query))).isEqualTo(5_000_000_000L);
    assertThat(lastQuery()).isEqualTo("index=i&equal=true&count=true&read=local");
  }

  @Test
  void aCountFailsIfTheIndexOmitsEntities() {
    first.script = responds(200, "{'count':7,'unreadable':2}");
    assertThatThrownBy(() -> join(orders.count(Find.by("i"))))
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("count of 7", "2 unreadable entities of type 'order'");
  }

  @Test
  void aQueryWaitsForTheSessionUnlessItIsLocal() {
    first.script = responds(200, "{'state':{}}", "Converge-Context", "token");
    join(orders.run("o1", Command.of("place")));
    join(orders.find(Find.by("i")));
    assertThat(lastQuery()).endsWith("&read=session");
    join(orders.find(Find.by("i").read(Read.LOCAL)));
    assertThat(lastQuery()).endsWith("&read=local");
  }

  @Test
  void pagesAreRequestedLazilyAndAnEmptyOneIsNotTheLast() {
    first.script =
        (node, exchange) -> {
          String query = exchange.getRequestURI().toString();
          String page =
              query.contains("after=two")
                  ? LAST_PAGE
                  : query.contains("after=one")
                      ? "{'ids':[],'next':'two'}"
                      : "{'ids':['a'],'next':'one'}";
          responds(200, page).answer(node, exchange);
        };
    assertThat(orders.pages(Find.all()).findFirst().orElseThrow().ids()).containsExactly("a");
    assertThat(first.asked).hasSize(1);
    assertThat(orders.pages(Find.all()).flatMap(page -> page.ids().stream()).toList())
        .containsExactly("a", "z");
  }

  @Test
  void aStreamOfPagesThrowsTheProblem() {
    first.script = responds(404, "{'status':404,'detail':'index not found'}");
    assertThatThrownBy(() -> orders.pages(Find.by("none")).forEach(page -> {}))
        .isInstanceOf(ProblemException.class)
        .hasMessage("404 index not found");
  }

  @Test
  void aQueryFailsOverFromANodeThatIsBuildingTheIndex() {
    first.script = responds(503, "{'status':503,'type':'/problems/index-building'}");
    assertThat(join(orders.find(Find.by("i"))).ids()).containsExactly("z");
    assertThat(second.asked).hasSize(1);
  }

  @Test
  void statesAreExactAndMapToRecords() {
    first.script =
        responds(
            200,
            """
            {'ids':['o','d','c'],'next':'n','unreadable':2,
             'problems':[{'id':'x','problem':{'status':503,'detail':'damaged'}}],
             'entities':[
              {'id':'o','state':
                {'total':0.10000000000000000001,'placedAt':'2027-01-01T00:00:00Z','other':1}},
              {'id':'d','state':{'fields':{'a':null},'deleted':false}},
              {'id':'c','state':{'items':{'tea':2},'checkedOut':true}}]}
            """);
    EntityPage page = join(orders.find(Find.all()));
    assertThat(page.entities().get(0).state(Order.class))
        .isEqualTo(
            new Order(
                new BigDecimal("0.10000000000000000001"), Instant.parse("2027-01-01T00:00:00Z")));
    assertThat(page.entities().get(1).state(DocumentClient.Document.class).fields())
        .containsOnlyKeys("a");
    assertThat(page.entities().get(2).state(CartClient.Cart.class))
        .isEqualTo(new CartClient.Cart(Map.of("tea", BigInteger.TWO), true));
    assertThatThrownBy(() -> page.entities().get(0).state(Instant.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the state of 'o' does not fit java.time.Instant");
    assertThat(page.next()).hasValue("n");
    assertThat(page.unreadable()).isEqualTo(2);
    assertThat(page.problems()).containsOnlyKeys("x");
  }

  @Test
  void indexesAreListed() {
    first.script =
        responds(200, "{'indexes':[{'name':'i','paths':['a','b.c'],'ready':false,'scanned':9}]}");
    assertThat(join(orders.indexes()))
        .containsExactly(new IndexInfo("i", List.of("a", "b.c"), false, 9, 0, 0, Optional.empty()));
    assertThat(first.asked).containsExactly("GET /v1/types/order/indexes");
  }
}
