package dev.converge.node.index;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries on three nodes against a plain scan, with network partitions and late events. */
@Tag("integration")
@Tag("any-partitions")
class IndexHistoriesTest {
  private static final Deployment INDEXED =
      new Deployment(
          Resolver.FIELD_MERGE,
          node ->
              node.settings(
                  ConfigFactory.parseString(
                      "converge.indexes.note.by-tag = [fields.tags, fields.rank]")));
  private static final EntityType<?, ?, ?> NOTE = note();

  private final long seed = Long.getLong("converge.seed", 1);
  private final Random random = new Random(seed);

  private record Row(String tag, int rank, String id, JsonNode state) {}

  /** Returns a type of that name, which is all that a query needs. */
  private static EntityType<?, ?, ?> note() {
    DocumentTypeConfig rules =
        new DocumentTypeConfig(
            Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    for (HostedType<?, ?, ?> hosted : ReadyMadeTypes.with(Map.of("note", rules))) {
      if (hosted.type().name().equals("note")) {
        return hosted.type();
      }
    }
    throw new AssertionError("no type note");
  }

  @Test
  void everyNodeFindsWhatAScanOfItsStatesFinds(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(INDEXED, 0, 1, 2);
      for (int round = 0; round < 2; round++) {
        int alone = random.nextInt(3);
        int other = (alone + 1) % 3;
        int third = (alone + 2) % 3;
        cluster.node(alone).faults().cut(Set.of(cluster.name(other), cluster.name(third)));
        cluster.node(other).faults().cut(Set.of(cluster.name(alone)));
        cluster.node(third).faults().cut(Set.of(cluster.name(alone)));
        // The times of the two sides alternate, so each gets late events afterwards.
        for (int i = 0; i < 40; i++) {
          write(cluster, alone);
          write(cluster, other);
        }
        check(cluster, alone, List.of(alone));
        check(cluster, other, List.of(other));

        cluster.running().forEach(node -> cluster.node(node).faults().heal());
        cluster.replicate();
        check(cluster, third, cluster.running());
      }

      cluster.stop(2);
      for (int i = 0; i < 20; i++) {
        write(cluster, 0);
      }
      cluster.start(INDEXED, 2);
      check(cluster, 0, List.of(2));
    }
  }

  private void write(ClockedCluster cluster, int node) {
    String tags =
        "['t%s','t%s']".formatted(random.nextInt(4), random.nextInt(4)).replace('\'', '"');
    JsonNode command =
        switch (random.nextInt(8)) {
          case 0 -> json("{'command':'delete'}");
          case 1, 2 -> json("{'command':'patch','fields':{'rank':%s}}", random.nextInt(9));
          case 3, 4 -> json("{'command':'patch','fields':{'tags':%s}}", tags);
          default ->
              json("{'command':'replace','fields':{'tags':%s,'rank':%s}}", tags, random.nextInt(9));
        };
    int status = cluster.write(node, "note/n" + random.nextInt(24), command).status();
    // A command on a deleted or absent document may be refused.
    assertThat(status).as("seed %d: %s", seed, command).isIn(200, 422);
  }

  /** Returns the entries that a node's states should have; "" and -1 stand for missing values. */
  private static List<Row> scan(ClockedCluster cluster, int node) {
    List<Row> rows = new ArrayList<>();
    for (JsonNode id : cluster.get(node, "/v1/entities/note").expect(200).body().path("ids")) {
      JsonNode state =
          cluster.get(node, "/v1/entities/note/" + id.asText()).expect(200).body().path("state");
      Set<String> tags = new TreeSet<>();
      state.at("/fields/tags").forEach(tag -> tags.add(tag.asText()));
      if (tags.isEmpty()) {
        tags.add("");
      }
      if (!state.path("deleted").booleanValue()) {
        int rank = state.at("/fields/rank").asInt(-1);
        tags.forEach(tag -> rows.add(new Row(tag, rank, id.asText(), state)));
      }
    }
    rows.sort(Comparator.comparing(Row::tag).thenComparingInt(Row::rank).thenComparing(Row::id));
    return rows;
  }

  private void check(ClockedCluster cluster, int scanned, List<Integer> queried) {
    List<Row> rows = scan(cluster, scanned);
    assertThat(rows).as("seed %d", seed).isNotEmpty();
    IndexQuery all = IndexQuery.by("by-tag").session(SessionToken.EMPTY, null).limit(7);
    String tag = "t" + random.nextInt(4);
    int rank = random.nextInt(9);
    check(cluster, queried, rows, all, row -> true);
    check(cluster, queried, rows, all.equal(tag), row -> row.tag().equals(tag));
    check(
        cluster,
        queried,
        rows,
        all.equal(tag).to(rank),
        row -> row.tag().equals(tag) && row.rank() >= 0 && row.rank() <= rank);
    check(
        cluster,
        queried,
        rows,
        all.above(tag).prefixes(List.of("n1", "n3")),
        row -> row.tag().compareTo(tag) > 0 && row.id().matches("n[13].*"));
  }

  private void check(
      ClockedCluster cluster,
      List<Integer> nodes,
      List<Row> rows,
      IndexQuery query,
      Predicate<Row> matches) {
    List<IndexPage.Hit> expected = new ArrayList<>();
    rows.stream()
        .filter(matches)
        .forEach(row -> expected.add(new IndexPage.Hit(row.id(), row.state())));
    assertThat(pages(cluster, nodes, query.withStates())).as("seed %d", seed).isEqualTo(expected);
    Collections.reverse(expected);
    assertThat(pages(cluster, nodes, query.descending()).stream().map(IndexPage.Hit::id).toList())
        .as("seed %d", seed)
        .isEqualTo(expected.stream().map(IndexPage.Hit::id).toList());
    for (int node : nodes) {
      long count =
          cluster.node(node).indexes().count(NOTE, query).toCompletableFuture().join().count();
      assertThat(count).as("seed %d", seed).isEqualTo(expected.size());
    }
  }

  /** Reads each page from the next node. */
  private static List<IndexPage.Hit> pages(
      ClockedCluster cluster, List<Integer> nodes, IndexQuery query) {
    List<IndexPage.Hit> hits = new ArrayList<>();
    Optional<IndexQuery> next = Optional.of(query);
    for (int i = 0; next.isPresent(); i++) {
      ConvergeNode node = cluster.node(nodes.get(i % nodes.size()));
      IndexPage page = node.indexes().find(NOTE, next.get()).toCompletableFuture().join();
      hits.addAll(page.hits());
      next = page.next().map(query::cursor);
    }
    return hits;
  }
}
