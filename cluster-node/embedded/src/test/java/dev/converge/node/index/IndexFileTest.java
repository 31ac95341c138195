package dev.converge.node.index;

import static dev.converge.node.index.internal.Values.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.builtin.ListType;
import dev.converge.node.derived.Renewal;
import dev.converge.node.index.internal.EntityEntries;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.index.internal.IndexFile;
import dev.converge.node.index.internal.IndexKeys;
import dev.converge.node.index.internal.IndexReads;
import dev.converge.node.index.internal.IndexedType;
import dev.converge.node.index.internal.KeyRange;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.index.internal.Values;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.sql.IdOrder;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file and its queries against a plain scan. The states are JSON trees. */
public class IndexFileTest {
  static final ReplicaId SELF = new ReplicaId("a", 1);
  private static final EntityType<?, ?, ?> TYPE = new ListType().type();
  private static final IndexDefinition PAIR = index("pair", "a", "b");
  private static final IndexDefinition SINGLE = index("single", "a");

  @TempDir Path folder = Path.of("");
  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
  private VersionVector held = VersionVector.empty().with(SELF, 5);

  private record Row(String id, JsonNode a, JsonNode b) {}

  record Narrow(long cents) {}

  record Wide(long cents, long tips) {}

  abstract static class Constant<S> extends ReplicatedEntity<String, String, S> {
    @Override
    public Effect<String> onCommand(S state, String command) {
      return Effect.persist(command);
    }

    @Override
    public S onEvent(S state, String event, EventContext context) {
      return state;
    }
  }

  static final class NarrowEntity extends Constant<Narrow> {
    @Override
    public Narrow emptyState() {
      return new Narrow(0);
    }
  }

  static final class WideEntity extends Constant<Wide> {
    @Override
    public Wide emptyState() {
      return new Wide(0, 0);
    }
  }

  @AfterEach
  void closeGroup() {
    group.close();
  }

  public static IndexDefinition index(String name, String... paths) {
    List<EntityType<?, ?, ?>> types = List.of(TYPE);
    return IndexDefinition.declared(
            Map.of(TYPE.name(), Map.of(name, List.of(paths))), types, List.of())
        .get(0);
  }

  private IndexFile open(ReplicaId self, IndexDefinition... indexes) throws SQLException {
    return new IndexFile(
        folder, new Renewal(self, List.of(), key -> true), () -> held, List.of(indexes), group);
  }

  private static void put(IndexFile file, String id, JsonNode state, IndexDefinition... indexes)
      throws SQLException {
    IndexedType type = new IndexedType(List.of(indexes));
    file.write(type, List.of(type.entries(id, () -> new Reading<>(state, true, 0))));
  }

  private static List<Position> page(IndexFile file, IndexDefinition index, IndexQuery query)
      throws SQLException {
    KeyRange all = query.range(index.paths());
    KeyRange range =
        query.after() == null ? all : all.following(query.after(), query.isDescending());
    int number = file.stored(index).number();
    return file.read(connection ->
        IndexReads.scan(
            connection, number, range, query.idPrefixes(), query.isDescending(), query.maxHits()));
  }

  private static List<String> ids(IndexFile file, IndexDefinition index, IndexQuery query)
      throws SQLException {
    List<String> ids = new ArrayList<>();
    List<Position> page = page(file, index, query);
    while (!page.isEmpty()) {
      page.forEach(entry -> ids.add(entry.id()));
      page = page(file, index, query.cursor(page.get(page.size() - 1).cursor()));
    }
    return ids;
  }

  private static String value(IndexFile file, String sql) throws SQLException {
    return file.read(connection -> {
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(sql)) {
        return row.next() ? row.getString(1) : "";
      }
    });
  }

  @Test
  void randomQueriesEqualAPlainScanAfterRandomChanges() throws SQLException {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    IndexedType type = new IndexedType(List.of(PAIR));
    Map<String, Row> rows = new HashMap<>();
    try (IndexFile file = open(SELF, PAIR)) {
      for (int round = 0; round < 10; round++) {
        Map<String, EntityEntries> changes = new HashMap<>();
        for (int i = 0; i < 100; i++) {
          String id = List.of("a/", "%", "ｱ", "😀").get(random.nextInt(4)) + random.nextInt(50);
          if (random.nextInt(6) == 0) {
            rows.remove(id);
            changes.put(id, type.none(id, false));
          } else {
            Row row = new Row(id, Values.random(random), Values.random(random));
            ObjectNode state = Json.object();
            state.set("a", row.a());
            state.set("b", row.b());
            rows.put(id, row);
            changes.put(id, type.entries(id, () -> new Reading<>(state, true, 0)));
          }
        }
        file.write(type, List.copyOf(changes.values()));
        for (int i = 0; i < 30; i++) {
          checkRandomQuery(file, List.copyOf(rows.values()), random, "seed " + seed);
        }
      }
    }
  }

  private static void checkRandomQuery(IndexFile file, List<Row> rows, Random random, String seed)
      throws SQLException {
    IndexQuery query = IndexQuery.by("pair").limit(1 + random.nextInt(40));
    Predicate<Row> matches = row -> true;
    Row sample = rows.get(random.nextInt(rows.size()));
    int equal = random.nextInt(3);
    if (equal > 0) {
      query = query.equal(sample.a());
      matches = matches.and(row -> Values.compare(row.a(), sample.a()) == 0);
    }
    if (equal > 1) {
      query = query.equal(sample.b());
      matches = matches.and(row -> Values.compare(row.b(), sample.b()) == 0);
    }
    boolean hasLower = equal < 2 && random.nextBoolean();
    boolean hasUpper = equal < 2 && random.nextBoolean();
    for (int sign : new int[] {1, -1}) {
      if (sign > 0 ? hasLower : hasUpper) {
        JsonNode bound = Values.random(random);
        boolean isInclusive = random.nextBoolean();
        if (sign > 0) {
          query = isInclusive ? query.from(bound) : query.above(bound);
        } else {
          query = isInclusive ? query.to(bound) : query.below(bound);
        }
        boolean anyType = (hasLower && hasUpper) || bound.isNull();
        matches =
            matches.and(row -> {
              JsonNode value = equal == 0 ? row.a() : row.b();
              int order = sign * Values.compare(value, bound);
              return (order > 0 || (order == 0 && isInclusive))
                  && (anyType || Values.type(value) == Values.type(bound));
            });
      }
    }
    if (random.nextInt(3) == 0) {
      query = query.prefixes(List.of("%", "😀1"));
      matches = matches.and(row -> row.id().startsWith("%") || row.id().startsWith("😀1"));
    }
    Comparator<JsonNode> byValue = Values::compare;
    Comparator<Row> sorted =
        Comparator.comparing(Row::a, byValue)
            .thenComparing(Row::b, byValue)
            .thenComparing(Row::id, IdOrder.BY_CODE_POINT);
    List<String> expected =
        new ArrayList<>(rows.stream().filter(matches).sorted(sorted).map(Row::id).toList());

    assertThat(ids(file, PAIR, query)).as(seed).isEqualTo(expected);
    Collections.reverse(expected);
    assertThat(ids(file, PAIR, query.descending())).as(seed).isEqualTo(expected);
    KeyRange range = query.range(PAIR.paths());
    List<String> prefixes = query.idPrefixes();
    int number = file.stored(PAIR).number();
    long count = file.read(connection -> IndexReads.count(connection, number, range, prefixes));
    assertThat(count).as(seed).isEqualTo(expected.size());
  }

  @Test
  void aQueryCannotHaveMoreColumnsThanItsIndex() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> IndexQuery.by("single").equal(1).from(2).range(SINGLE.paths()))
        .withMessageContaining("needs 2 columns");
  }

  @Test
  void anEntityOverTheLimitsOfOneIndexIsCountedThereAndStaysInTheOthers() throws SQLException {
    try (IndexFile file = open(SELF, PAIR, SINGLE)) {
      put(file, "x", Json.object().put("a", 1).put("b", "long".repeat(300)), PAIR, SINGLE);
      assertThat(file.stored(PAIR).unreadable()).isEqualTo(1);
      assertThat(ids(file, PAIR, IndexQuery.by("pair"))).isEmpty();
      assertThat(ids(file, SINGLE, IndexQuery.by("single"))).containsExactly("x");

      put(file, "x", json("{'a':1,'b':2}"), PAIR, SINGLE);
      assertThat(file.stored(PAIR).unreadable()).isZero();
      assertThat(ids(file, PAIR, IndexQuery.by("pair"))).containsExactly("x");
    }
  }

  @Test
  void changingOneDefinitionLeavesTheOthersBuilt() throws SQLException {
    try (IndexFile file = open(SELF, PAIR, SINGLE)) {
      put(file, "x", json("{'a':1,'b':2}"), PAIR, SINGLE);
      file.advanceBuild(new IndexedType(List.of(PAIR, SINGLE)), "x", 1, true);
    }
    IndexDefinition changed = index("single", "b");
    try (IndexFile file = open(SELF, PAIR, changed)) {
      assertThat(file.stored(PAIR).isBuilt()).isTrue();
      assertThat(file.stored(changed).buildAfter()).isEmpty();
      assertThat(value(file, "SELECT count(*) FROM entry")).isEqualTo("1");
      file.advanceBuild(new IndexedType(List.of(PAIR, changed)), "m", 500, false);
    }
    try (IndexFile file = open(SELF, PAIR, changed)) {
      assertThat(file.stored(changed).buildAfter()).as("the build resumes").isEqualTo("m");
      assertThat(file.stored(changed).scanned()).isEqualTo(500);
    }
  }

  @Test
  void aNewComponentOfTheStateMakesAnotherIndex() {
    EntityType<String, String, Narrow> before =
        EntityType.<String, String, Narrow>of("t", String.class, id -> new NarrowEntity());
    EntityType<String, String, Wide> after =
        EntityType.<String, String, Wide>of("t", String.class, id -> new WideEntity());
    assertThat(idOf(before)).isNotEqualTo(idOf(after));
    assertThat(idOf(before.withStates())).isNotEqualTo(idOf(after.withStates()));
  }

  private static <S> String idOf(EntityType<?, ?, S> type) {
    return IndexDefinition.byTime(type, "due", state -> Optional.empty()).id();
  }

  @Test
  void aFileOfAnotherIncarnationOrWithLostEventsIsRefused() throws SQLException {
    VersionVector first = held;
    try (IndexFile file = open(SELF, PAIR)) {
      held = held.with(SELF, 6);
      put(file, "x", json("{}"), PAIR);
    }
    try (IndexFile file = open(SELF, PAIR)) {
      assertThat(file.upTo()).isEqualTo(first);
    }
    assertThatThrownBy(() -> open(new ReplicaId("a", 2), PAIR)).hasMessageContaining("incarnation");
    held = first;
    assertThatThrownBy(() -> open(SELF, PAIR)).hasMessageContaining("lost");
  }

  @Test
  void anEntryMovesOnlyUntilItsEntityIsIndexedAgain() throws SQLException {
    byte[] later = IndexKeys.column(json("9"));
    Position entry = new Position(IndexKeys.column(json("1")), "x");
    IndexQuery moved = IndexQuery.by("single").equal(9);
    try (IndexFile file = open(SELF, SINGLE)) {
      put(file, "x", json("{'a':1}"), SINGLE);
      Map<String, IndexReads.EntityRow> rows =
          file.read(connection -> IndexReads.rows(connection, TYPE.name(), List.of("x"), false));
      long stamp = Objects.requireNonNull(rows.get("x")).stamp();
      file.move(SINGLE, entry, stamp, List.of(later));
      assertThat(ids(file, SINGLE, moved)).containsExactly("x");

      put(file, "x", json("{'a':1}"), SINGLE);
      file.move(SINGLE, entry, stamp, List.of(later));
      assertThat(ids(file, SINGLE, moved)).isEmpty();
      assertThat(ids(file, SINGLE, IndexQuery.by("single"))).containsExactly("x");
    }
  }

  @Test
  void onlyIndexesThatFoldLettersAreRebuiltUnderAnotherJava() {
    String java = " java " + Runtime.version().feature();
    assertThat(index("words", "text(a)").id()).endsWith(java);
    assertThat(index("names", "lower(a)").id()).endsWith(java);
    assertThat(SINGLE.id()).doesNotContain(java);
  }

  @Test
  void rowsKeepFormatVersionOne() throws SQLException {
    try (IndexFile file = open(SELF, SINGLE)) {
      put(file, "x", json("{'a':true}"), SINGLE);
      assertThat(value(file, "SELECT format || ' ' || replica FROM progress")).isEqualTo("1 a~1");
      assertThat(value(file, "SELECT id FROM definition"))
          .isEqualTo(
              "%s|single revision %s state %s [\"a\"] keys 3"
                  .formatted(TYPE.name(), TYPE.revision(), StoredStates.stateFingerprint(TYPE)));
      assertThat(value(file, "SELECT hex(sort_key) || id FROM entry")).isEqualTo("0000000103x");
      assertThat(value(file, "SELECT hex(key_list) || CAST(state AS TEXT) FROM entity"))
          .isEqualTo("00050000000103{\"a\":true}");
    }
  }
}
