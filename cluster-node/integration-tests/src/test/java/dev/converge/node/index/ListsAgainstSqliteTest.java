package dev.converge.node.index;

import static dev.converge.node.RuledNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.client.EntityClient;
import dev.converge.client.Find;
import dev.converge.node.RuledNode;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Filtered and sorted lists of an operator and of a user, against the same queries in SQLite. */
@Tag("integration")
@Tag("any-partitions")
class ListsAgainstSqliteTest {
  private static final String INDEXES =
      """
      converge.indexes.job.list = [fields.shop, fields.status, fields.day, fields.total]
      converge.documents.wide {}
      converge.indexes.wide.cells = [fields.cells.row, fields.cells.size]
      """;
  private static final List<String> COLUMNS = List.of("shop", "status", "day", "total");
  private static final List<String> OPERATORS = List.of("=", "!=", "<", "<=", ">", ">=");
  private static final long SEED = Long.getLong("converge.seed", 1);
  private static final Random RANDOM = new Random(SEED);

  @TempDir static Path folder;
  private static RuledNode node;
  private static Connection sqlite;

  @BeforeAll
  static void start() throws Exception {
    node = new RuledNode(folder, INDEXES);
    sqlite = DriverManager.getConnection("jdbc:sqlite::memory:");
    try (Statement sql = sqlite.createStatement()) {
      sql.execute("CREATE TABLE job (id, team, shop, status, day, total)");
      for (int bulk = 0; bulk < 3; bulk++) {
        StringJoiner commands = new StringJoiner(",", "{'commands':[", "]}");
        for (int i = 0; i < 500; i++) {
          Object[] row = {
            "'j" + bulk + "-" + i + "'",
            RANDOM.nextInt(3) == 0 ? "'south'" : "'north'",
            literal(value(0)),
            literal(value(1)),
            literal(value(2)),
            literal(value(3))
          };
          sql.execute("INSERT INTO job VALUES (%s, %s, %s, %s, %s, %s)".formatted(row));
          commands.add(
              "{'id':%s,'body':{'command':'patch','fields':{'team':%s,'shop':%s,'status':%s,'day':%s,'total':%s}}}"
                  .formatted(row));
        }
        node.post(OPERATOR, "/v1/entities/job", commands.toString());
      }
    }
  }

  @AfterAll
  static void stop() throws SQLException {
    node.close();
    sqlite.close();
  }

  private static Object value(int column) {
    return switch (column) {
      case 0 -> List.of("oslo", "Århus", "rome").get(RANDOM.nextInt(3));
      case 1 -> List.of("open", "paid").get(RANDOM.nextInt(2));
      case 2 -> LocalDate.of(2026, 12, 20).plusDays(RANDOM.nextInt(30));
      default -> BigDecimal.valueOf(RANDOM.nextInt(400) * 25L - 1_000, 2);
    };
  }

  private static String literal(Object value) {
    return value instanceof BigDecimal ? value.toString() : "'" + value + "'";
  }

  private static List<String> column(String query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement sql = sqlite.createStatement();
        ResultSet rows = sql.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @Test
  void anOperatorGetsWhatSqliteGives() throws Exception {
    compare(OPERATOR, "true");
  }

  @Test
  void aUserGetsWhatSqliteGivesForTheTeam() throws Exception {
    compare(node.member("ada", "north", "read"), "team = 'north'");
  }

  private static void compare(String token, String readable) throws Exception {
    try (ConvergeClient client =
        ConvergeClient.builder()
            .nodes(List.of(URI.create(node.url())))
            .token(() -> token)
            .build()) {
      EntityClient jobs = client.entities("job");
      long all = column("SELECT id FROM job WHERE " + readable).size();
      await()
          .atMost(RuledNode.LIMIT)
          .ignoreExceptions()
          .until(() -> jobs.count(Find.by("list")).toCompletableFuture().join() == all);
      for (int i = 0; i < 15; i++) {
        compareOne(jobs, readable);
      }
    }
  }

  private static void compareOne(EntityClient jobs, String readable) throws SQLException {
    Find find = Find.by("list");
    String where = " FROM job WHERE " + readable;
    int equal = RANDOM.nextInt(3);
    for (int column = 0; column < COLUMNS.size(); column++) {
      if (column >= equal && RANDOM.nextBoolean()) {
        continue;
      }
      String operator = column < equal ? "=" : OPERATORS.get(RANDOM.nextInt(6));
      boolean isList = OPERATORS.indexOf(operator) < 2 && RANDOM.nextBoolean();
      List<Object> values = isList ? List.of(value(column), value(column)) : List.of(value(column));
      Object given = isList ? values : values.getFirst();
      String name = COLUMNS.get(column);
      find = column < equal ? find.equal(given) : find.where("fields." + name, operator, given);
      where +=
          " AND %s %s (%s)"
              .formatted(
                  name,
                  isList ? operator.replace("!=", "NOT IN").replace("=", "IN") : operator,
                  values.stream()
                      .map(ListsAgainstSqliteTest::literal)
                      .collect(Collectors.joining(",")));
    }
    String sort = COLUMNS.get(RANDOM.nextInt(4));
    String direction = RANDOM.nextBoolean() ? " DESC" : "";
    String order =
        " ORDER BY "
            + (sort + ",shop,status,day,total,id").replace(",", direction + ",")
            + direction;
    Find sorted =
        (direction.isEmpty() ? find : find.descending())
            .sortBy("fields." + sort)
            .limit(60 + RANDOM.nextInt(200));
    List<String> expected = column("SELECT id" + where + order);
    String name = "seed " + SEED + ": " + sorted;

    assertThat(jobs.pages(sorted).flatMap(page -> page.ids().stream()))
        .as(name)
        .isEqualTo(expected);
    assertThat(jobs.count(sorted).toCompletableFuture().join()).as(name).isEqualTo(expected.size());
    assertThat(jobs.aggregate(sorted, 1).toCompletableFuture().join().groups())
        .as(name)
        .map(shop ->
            shop.key().getFirst().asText()
                + shop.sum().orElseThrow().movePointRight(2).longValueExact())
        .isEqualTo(
            column(
                "SELECT shop || sum(CAST(total * 100 AS INTEGER))"
                    + where
                    + " GROUP BY shop ORDER BY shop"));
  }

  @Test
  void sortingBeyondTheBoundIsRefusedWithTheIndexToAdd() throws Exception {
    // One partition has them all, and no run is longer than an entry or two.
    List<String> ids =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "w" + i)
            .filter(id -> node.partitionOf(id) == 0)
            .limit(21)
            .toList();
    for (int i = 0; i < ids.size(); i++) {
      String cells =
          IntStream.range(5_000 * i, 5_000 * (i + 1))
              .mapToObj(n -> "{'row':%s,'size':%s}".formatted(n, n % 1_000))
              .collect(Collectors.joining(","));
      node.put(OPERATOR, "wide/" + ids.get(i), "'cells':[" + cells + "]");
    }
    String query = "/v1/entities/wide?index=cells&limit=2&sort=fields.cells.size";
    assertThat(
            node.get(OPERATOR, "/v1/entities/wide?index=cells&count=true&timeout=60s")
                .path("count")
                .asInt())
        .isEqualTo(105_000);

    HttpResponse<String> refused = node.send(OPERATOR, "GET", query, "");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body())
        .contains("converge.indexes.wide.by-size = [fields.cells.size, fields.cells.row]");
    assertThat(node.get(OPERATOR, query + "&from=5000&order=desc").path("ids"))
        .map(JsonNode::asText)
        .containsExactly(ids.getLast(), ids.getLast());
  }
}
