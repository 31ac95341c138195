package dev.converge.node.index.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import dev.converge.node.index.IndexFileTest;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Conditions and sort columns against a plain scan, and the entries that they read. */
class IndexSelectionTest {
  private static final List<String> PATHS = List.of("a", "b", "c");
  private static final IndexDefinition INDEX = IndexFileTest.index("abc", "a", "b", "c");

  private final NavigableSet<Position> entries = new TreeSet<>(Position.ORDER);
  private long read;

  private record Row(String id, List<JsonNode> values) {}

  private void put(Row row) {
    byte[] key =
        row.values().stream().map(IndexKeys::column).reduce(new byte[0], IndexKeys::concat);
    entries.add(new Position(key, row.id()));
  }

  private void put(int id, int a, int b, int c) {
    put(new Row("e" + id, Stream.of(a, b, c).<JsonNode>map(IntNode::valueOf).toList()));
  }

  private FirstEntries.Source<RuntimeException> source(IndexQuery query) {
    return (range, limit) -> {
      NavigableSet<Position> within = entries.subSet(range.after(), false, range.before(), false);
      List<Position> found = new ArrayList<>();
      for (Position entry : query.isDescending() ? within.descendingSet() : within) {
        if (found.size() == limit) {
          break;
        }
        found.add(entry);
      }
      read += found.size();
      return found;
    };
  }

  private List<Position> page(IndexQuery unchecked) {
    IndexQuery query = unchecked.checkedFor(PATHS);
    FirstEntries first = new FirstEntries(INDEX, query.selection(), query.after(), query.maxHits());
    first.addAll(query.range(PATHS), source(query));
    return first.inOrder();
  }

  private static boolean holds(JsonNode value, String operator, List<JsonNode> given) {
    if (operator.equals("=") || operator.equals("!=")) {
      return given.stream().anyMatch(it -> Values.compare(value, it) == 0) == operator.equals("=");
    }
    JsonNode bound = given.getFirst();
    int order = Values.compare(value, bound);
    boolean isInType = Values.type(value) == Values.type(bound) || bound.isNull();
    return isInType
        && (order == 0 ? operator.endsWith("=") : order < 0 == operator.startsWith("<"));
  }

  @Test
  void generatedQueriesGiveWhatAPlainScanGives() {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    for (int table = 0; table < 4; table++) {
      // Few values make long runs, which a scan skips; many make short ones.
      List<List<JsonNode>> domains = new ArrayList<>();
      for (int column = 0; column < 3; column++) {
        domains.add(
            Stream.generate(() -> Values.random(random))
                .limit(2 + random.nextInt(random.nextBoolean() ? 3 : 40))
                .toList());
      }
      entries.clear();
      List<Row> rows = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        rows.add(
            new Row(
                "e" + i, domains.stream().map(it -> it.get(random.nextInt(it.size()))).toList()));
        put(rows.getLast());
      }
      for (int i = 0; i < 30; i++) {
        check(random, domains, rows, "seed %s, table %s, query %s".formatted(seed, table, i));
      }
    }
  }

  private void check(Random random, List<List<JsonNode>> domains, List<Row> rows, String name) {
    IndexQuery query = IndexQuery.by("abc").limit(20 + random.nextInt(200));
    Predicate<Row> matches = _ -> true;
    int equal = random.nextInt(2);
    for (int i = 0; i < equal + random.nextInt(4); i++) {
      int column = i < equal ? i : random.nextInt(3);
      String operator = i < equal ? "=" : IndexCondition.OPERATORS.get(random.nextInt(6));
      List<JsonNode> domain = domains.get(column);
      int count = operator.equals("=") || operator.equals("!=") ? 1 + random.nextInt(3) : 1;
      List<JsonNode> values = random.ints(count, 0, domain.size()).mapToObj(domain::get).toList();
      Object given = count == 1 ? values.getFirst() : values;
      query = i < equal ? query.equal(given) : query.where(PATHS.get(column), operator, given);
      matches = matches.and(row -> holds(row.values().get(column), operator, values));
    }
    if (random.nextInt(3) == 0) {
      JsonNode bound = domains.get(equal).getFirst();
      query = query.above(bound);
      matches = matches.and(row -> holds(row.values().get(equal), ">", List.of(bound)));
    }
    List<Row> wanted = rows.stream().filter(matches).toList();
    IndexQuery unsorted = query.checkedFor(PATHS);
    List<String> visited = new ArrayList<>();
    unsorted.selection().visit(unsorted.range(PATHS), source(unsorted), it -> visited.add(it.id()));
    assertThat(visited).as(name).isEqualTo(wanted.stream().sorted(by(0)).map(Row::id).toList());

    int sort = random.nextInt(3);
    boolean isDescending = random.nextBoolean();
    query = (isDescending ? query.descending() : query).sortBy(PATHS.get(sort));
    List<String> found = new ArrayList<>();
    for (List<Position> page = page(query);
        !page.isEmpty();
        page = page(query.cursor(page.getLast().cursor()))) {
      page.forEach(entry -> found.add(entry.id()));
    }
    Comparator<Row> order = isDescending ? by(sort).reversed() : by(sort);
    assertThat(found).as(name).isEqualTo(wanted.stream().sorted(order).map(Row::id).toList());
  }

  private static Comparator<Row> by(int sort) {
    return IntStream.of(sort, 0, 1, 2)
        .mapToObj(
            column -> Comparator.comparing((Row row) -> row.values().get(column), Values::compare))
        .reduce(Comparator::thenComparing)
        .orElseThrow()
        .thenComparing(Row::id);
  }

  @Test
  void aPageReadsFewEntriesOfEachRunAndBeyondTheBoundNamesTheIndexToAdd() {
    for (int i = 0; i < 160_000; i++) {
      put(i, i % 4, i, -i);
    }
    IndexQuery twoValues = IndexQuery.by("abc").equal(List.of(1, 3)).sortBy("b").limit(3);
    String middle = page(twoValues.from(80_000)).getFirst().cursor();
    read = 0;

    assertThat(page(twoValues.cursor(middle)))
        .map(Position::id)
        .containsExactly("e80003", "e80005", "e80007");
    assertThat(page(twoValues.descending().cursor(middle)))
        .map(Position::id)
        .containsExactly("e79999", "e79997", "e79995");
    assertThat(page(IndexQuery.by("abc").where("b", "=", 70_002)))
        .map(Position::id)
        .containsExactly("e70002");
    assertThat(read).isLessThan(25L * FirstEntries.BATCH);

    assertThat(page(twoValues.sortBy("c"))).map(Position::id).startsWith("e159999");
    assertThatThrownBy(() -> page(IndexQuery.by("abc").equal(List.of(0, 1, 2)).sortBy("c")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            "more than 100,000 entries", "converge.indexes.list.by-c = [a, c, b]");
  }

  @Test
  void aColumnThatIgnoresCaseConvertsTheValuesOfItsConditions() {
    IndexSelection selection =
        IndexQuery.by("i")
            .where("name", "=", List.of("ADA", "Bob"))
            .checkedFor(List.of("lower(name)"))
            .selection();

    assertThat(selection.matches(IndexKeys.column(Values.json("'bob'")))).isTrue();
    assertThat(selection.matches(IndexKeys.column(Values.json("'cy'")))).isFalse();
  }
}
