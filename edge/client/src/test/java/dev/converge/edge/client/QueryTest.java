package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.protocol.Verdict;
import java.nio.file.Path;
import java.text.Collator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueryTest {
  private static final Query ORDERS = Query.of("order");
  private EdgeClient phone;

  @BeforeEach
  void open(@TempDir Path folder) {
    phone =
        EdgeClient.open(
            EdgeConfig.in(folder.toFile()).documents("order"),
            new ScriptedGateway(item -> Verdict.none(item.name())));
    phone.pause();
    order("north/1", "open", 10);
    order("north/2", "paid", 9.5);
    order("north/3", "open", "free");
    order("south/1", "late", 100);
    order("north/deleted", "open", 1).delete();
    phone.document("order", "north/never-written");
  }

  @AfterEach
  void close() {
    phone.close();
  }

  private EdgeDocument order(String id, String state, Object price) {
    EdgeDocument order = phone.document("order", id);
    order.patch(Map.of("state", state, "price", price));
    return order;
  }

  private List<String> ids(Query query) {
    return phone.query(query).stream().map(Query.Row::id).toList();
  }

  @Test
  void conditions_select_among_what_exists() {
    assertThat(ids(ORDERS.prefix("north/"))).containsExactly("north/1", "north/2", "north/3");
    assertThat(ids(ORDERS.equal("fields.price", 10.0))).containsExactly("north/1");
    assertThat(ids(ORDERS.in("fields.state", List.of("paid", "late"))))
        .containsExactly("north/2", "south/1");
    assertThat(ids(ORDERS.greaterThan("fields.price", 9.5))).containsExactly("north/1", "south/1");
    assertThat(ids(ORDERS.lessThan("fields.price", 100).equal("fields.state", "open")))
        .containsExactly("north/1");
    assertThat(ids(ORDERS.equal("fields.missing", ""))).isEmpty();
  }

  @Test
  void the_limit_applies_after_the_order() {
    Query priced = ORDERS.greaterThan("fields.price", 0).limit(2);
    assertThat(ids(priced.orderBy("fields.price"))).containsExactly("north/2", "north/1");
    assertThat(ids(priced.orderByDescending("fields.price"))).containsExactly("south/1", "north/1");
    assertThatThrownBy(() -> ORDERS.limit(0)).hasMessageContaining("must be positive");
  }

  @Test
  void missing_values_come_last_and_strings_can_be_collated() {
    order("x/1", "Zebra", 1).unset("price");
    order("x/2", "apple", 1);
    order("x/3", "Ärzte", 2);
    Query some = ORDERS.prefix("x/");
    assertThat(ids(some.orderBy("fields.price"))).containsExactly("x/2", "x/3", "x/1");
    assertThat(ids(some.orderByDescending("fields.price"))).containsExactly("x/3", "x/2", "x/1");
    assertThat(ids(some.orderBy("fields.state", Collator.getInstance(Locale.GERMAN))))
        .containsExactly("x/2", "x/3", "x/1");
  }

  @Test
  void a_bound_that_cannot_be_compared_is_an_error() {
    assertThatThrownBy(() -> ORDERS.greaterThan("fields.price", Map.of("gte", 2)))
        .hasMessageContaining("fields.price");
  }

  @Test
  void a_watched_query_follows_writes() throws Exception {
    BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
    phone.watchQuery(ORDERS.equal("fields.state", "paid"), rows -> sizes.add(rows.size()));
    assertThat(sizes.poll(30, TimeUnit.SECONDS)).isEqualTo(1);
    order("north/1", "paid", 10);
    assertThat(sizes.poll(30, TimeUnit.SECONDS)).isEqualTo(2);
  }
}
