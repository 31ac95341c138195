package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** States and events that a copy, a comparison or a codec could get wrong without noticing. */
@SuppressWarnings({"unchecked", "ReferenceEquality", "EqualsHashCode"}) // as careless programs do
class UnusualClassesTest {
  private static final List<String> WORDS = List.of("tea", "Tea", "apple");

  private final List<PlainLoop<?, ?>> programs = new ArrayList<>();
  private final List<DynamicTest> tests = new ArrayList<>();

  static final class Joined {
    public int count;
    private final StringJoiner text = new StringJoiner(",");
  }

  static final class Line {
    int count;
  }

  record Lines(PMap<String, Line> lines) {}

  record Replicated(LWWMap<String, Line> lines) {}

  static final class Counts {
    public final Map<String, Integer> counts =
        Collections.synchronizedMap(new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
  }

  static final class Viewed {
    public final List<String> items;
    private final List<String> list = new ArrayList<>();

    Viewed() {
      items = Collections.unmodifiableList(list);
    }
  }

  static final class Keys {
    private final Map<String, Integer> map = new TreeMap<>();
    private final Set<String> keys = map.keySet();
  }

  static final class Ranked {
    private final Map<String, Integer> scores = new HashMap<>();
    private final Set<String> ranking = new TreeSet<>(Comparator.comparing(scores::get));
  }

  static final class Leader {
    private final Map<String, Integer> points = new HashMap<>();
    private final transient Comparator<String> order =
        Comparator.comparingInt(it -> points.getOrDefault(it, 0));
    public String name = "";
  }

  static final class Names {
    private final Map<String, Integer> points = new HashMap<>();
    private final transient Set<String> names = points.keySet();
  }

  static final class Lookup {
    private final Map<String, Integer> points = new HashMap<>();
    private final transient Function<String, Integer> find = points::get;
  }

  static final class Statistics {
    private final LongSummaryStatistics all = new LongSummaryStatistics();
    private Tier tier = Tiers.GOLD;
  }

  static final class Buffered {
    public int count;
    private final transient StringJoiner scratch = new StringJoiner(",");
  }

  static final class Account {
    static final Account EMPTY = new Account();

    public int opened;
  }

  static final class Tier {
    final List<String> perks;

    Tier(List<String> perks) {
      this.perks = perks;
    }
  }

  static final class Tiers {
    static final Tier GOLD = new Tier(Arrays.asList("lounge"));
  }

  record Member(Tier tier, int paid) {}

  static final class Color {
    static final Color RED = new Color();

    @JsonValue String name = "red";

    @JsonCreator
    static Color named(String name) {
      return RED;
    }
  }

  record Painted(Color color) {}

  static final class Edited {
    private Optional<String> editor = Optional.empty();
    public int count;
  }

  static final class Filtered {
    private Pattern rule;
    public int matches;
  }

  record Stacked(Queue<String> words) {}

  record Distinct(Collection<String> words) {}

  record Ladder(Map<Integer, String> rungs) {}

  record Sorted(Map<Integer, String> rungs) {}

  record Ordered(Set<String> words) {}

  static final class Noted {
    private final String note;
    private final List<String> tags;

    Noted(String note, List<String> tags) {
      this.note = note;
      this.tags = tags;
    }
  }

  static final class Addressed {
    public int number;
    private ActorRef replyTo;
  }

  record Bytes(ByteBuffer buffer) {}

  @JsonDeserialize(builder = Built.Builder.class)
  record Built(Instant at) {
    @JsonPOJOBuilder(withPrefix = "")
    static final class Builder {
      private Instant at;

      Builder at(Instant time) {
        at = time;
        return this;
      }

      Built build() {
        return new Built(at);
      }
    }
  }

  static final class Dated {
    public LocalDate day;

    @JsonCreator
    static Dated of(@JsonProperty("day") LocalDate day) {
      Dated dated = new Dated();
      dated.day = day;
      return dated;
    }
  }

  private static String word(int number) {
    return WORDS.get(number % WORDS.size());
  }

  /**
   * Adds a state.
   *
   * @param outcome "snapshot", "no snapshot", "unreadable" if registration warns of that too, or
   *     the field that the node must name
   */
  private <S> PlainLoop<Integer, S> state(
      Supplier<S> empty, BiFunction<S, Integer, S> handler, Function<S, ?> shown, String outcome) {
    Class<S> type = (Class<S>) empty.get().getClass();
    var program =
        new PlainLoop<>(type.getSimpleName(), Integer.class, i -> i, type, empty, handler, shown);
    programs.add(program);
    tests.add(
        dynamicTest(
            program.type.name(),
            () -> {
              program.assertSameResults();
              assertThat(program.refusals).isEmpty();
              assertThat(program.wasCompacted).isEqualTo(outcome.equals("snapshot"));
              if (outcome.equals("snapshot")) {
                assertThat(program.warnings).isEmpty();
              } else if (outcome.equals("unreadable")) {
                assertThat(program.warnings)
                    .satisfiesExactlyInAnyOrder(
                        it -> assertThat(it).contains("some of its states cannot be stored"),
                        it -> assertThat(it).contains("cannot store a snapshot"));
              } else {
                assertThat(program.warnings)
                    .singleElement()
                    .asString()
                    .contains(outcome.equals("no snapshot") ? "cannot store a snapshot" : outcome);
              }
            }));
    return program;
  }

  private static <S> BiFunction<S, Integer, S> modifying(BiConsumer<S, Integer> handler) {
    return (state, number) -> {
      handler.accept(state, number);
      return state;
    };
  }

  private <E> void event(IntFunction<E> events, Function<E, ?> shown, String refusedField) {
    Class<E> type = (Class<E>) events.apply(0).getClass();
    PlainLoop<E, String> program =
        new PlainLoop<>(
            type.getSimpleName(),
            type,
            events,
            String.class,
            () -> "",
            (all, it) -> all + shown.apply(it) + ";",
            all -> all);
    programs.add(program);
    tests.add(
        dynamicTest(
            program.type.name(),
            () -> {
              program.assertSameResults();
              assertThat(program.refusals.isEmpty()).isEqualTo(refusedField == null);
              program.refusals.forEach(it -> assertThat(it).hasMessageContaining(refusedField));
            }));
  }

  private void addTransientFields() {
    state(
        Leader::new,
        modifying((it, i) -> {
          it.points.merge(word(i), i, Integer::sum);
          it.name = it.order.compare(word(i), it.name) > 0 ? word(i) : it.name;
        }),
        it -> it.name,
        "snapshot");
    state(
        Names::new,
        modifying((it, i) -> it.points.put("k" + i, i)),
        it -> it.names.size(),
        "no snapshot");
    state(
        Lookup::new,
        modifying((it, i) -> it.points.put("last", i)),
        it -> it.find.apply("last"),
        "no snapshot");
  }

  private void addOpaqueStates() {
    state(
        Joined::new,
        modifying((it, i) -> it.text.add(word(it.count++))),
        it -> it.count + " " + it.text,
        "Joined.text");
    state(
            Statistics::new,
            modifying((it, i) -> it.all.accept(it.tier == Tiers.GOLD ? i : -1)),
            it -> it.all,
            "Statistics.all")
        .withIdentities(it -> it.tier == Tiers.GOLD);
    state(Keys::new, modifying((it, i) -> it.map.put("k" + i, i)), it -> it.keys, "Keys.keys");
    state(
        Ranked::new,
        modifying((it, i) -> {
          it.scores.put("k" + i, -i);
          it.ranking.add("k" + i);
        }),
        it -> it.ranking,
        "Ranked.ranking");
    state(
        () ->
            new Replicated(
                LWWMap.<String, Line>empty()
                    .with(new ReplicaId("a", 1), HybridTimestamp.ZERO, "tea", new Line())),
        modifying((it, i) -> it.lines().get("tea").orElseThrow().count++),
        it -> it.lines().get("tea").orElseThrow().count,
        "Replicated.lines");
    state(
        Buffered::new,
        modifying((it, i) -> it.count += it.scratch.add("x").length() > 0 ? i : 0),
        it -> it.count,
        "snapshot");
  }

  private void addCopiedStates() {
    state(
        () -> new Stacked(Collections.asLifoQueue(new ArrayDeque<>())),
        modifying((it, i) -> it.words().add(word(i))),
        Stacked::words,
        "no snapshot");
    state(
        () -> new Distinct(Collections.synchronizedCollection(new LinkedHashSet<>())),
        modifying((it, i) -> it.words().add(word(i))),
        Distinct::words,
        "no snapshot");
    state(
        () -> new Lines(HashTreePMap.singleton("tea", new Line())),
        modifying((it, i) -> it.lines().get("tea").count++),
        it -> it.lines().get("tea").count,
        "unreadable");
    state(
        Counts::new,
        modifying((it, i) -> it.counts.merge(word(i), 1, Integer::sum)),
        it -> it.counts,
        "no snapshot");
    state(Viewed::new, modifying((it, i) -> it.list.add(word(i))), it -> it.items, "no snapshot");
    state(
        Edited::new,
        modifying((it, i) -> it.count++),
        it -> it.editor + " " + it.count,
        "snapshot");
    state(
        Filtered::new,
        modifying((it, i) -> {
          it.rule = it.rule == null ? Pattern.compile("t.*") : it.rule;
          it.matches += it.rule.matcher(word(i)).matches() ? 1 : 0;
        }),
        it -> it.rule + " " + it.matches,
        "no snapshot");
    state(
        () -> new Ladder(new TreeMap<>()),
        modifying((it, i) -> it.rungs().put(100 - i, "")),
        Ladder::rungs,
        "no snapshot");
    state(
        () -> new Sorted(new TreeMap<>()),
        (it, i) -> {
          Map<Integer, String> more = new TreeMap<>(it.rungs());
          more.put(100 - i, "");
          return new Sorted(more);
        },
        Sorted::rungs,
        "snapshot");
    state(
        () -> new Ordered(Set.of()),
        (it, i) -> {
          Set<String> more = new LinkedHashSet<>(it.words());
          more.add(word(i));
          return new Ordered(Collections.unmodifiableSet(more));
        },
        Ordered::words,
        "snapshot");
  }

  private void addStatesWithConstants() {
    state(
            () -> Account.EMPTY,
            (it, i) -> {
              Account next = new Account();
              next.opened = it.equals(Account.EMPTY) ? 100 + i : it.opened;
              return next;
            },
            it -> it.opened,
            "snapshot")
        .withIdentities(Account.EMPTY::equals);
    state(
            () -> new Member(null, 0),
            (it, i) ->
                i % 2 == 0
                    ? new Member(Tiers.GOLD, it.paid())
                    : new Member(
                        it.tier(), it.paid() + (i > 19 || it.tier() == Tiers.GOLD ? 80 : 100)),
            Member::paid,
            "snapshot")
        .withIdentities(it -> Tiers.GOLD.equals(it.tier()));
  }

  private void addEvents(ActorRef actor) {
    event(i -> new Noted(i % 2 == 0 ? "" : null, List.of()), it -> it.note + it.tags, null);
    event(
        i -> {
          Addressed event = new Addressed();
          event.replyTo = i % 2 == 0 ? actor : null;
          return event;
        },
        it -> it.replyTo,
        "Addressed.replyTo");
    event(i -> new Painted(Color.RED), it -> it.color() == Color.RED, null);
    event(i -> new Bytes(ByteBuffer.wrap(new byte[] {(byte) i})), it -> it.buffer().get(), null);
    event(i -> new Built(Instant.ofEpochSecond(i)), Built::at, null);
    event(i -> Dated.of(LocalDate.ofEpochDay(i)), it -> it.day, null);
  }

  @TestFactory
  Stream<DynamicTest> each_gives_the_results_of_a_plain_loop(@TempDir Path folder) {
    ActorSystem system = ActorSystem.create();
    try {
      addOpaqueStates();
      addTransientFields();
      addCopiedStates();
      addStatesWithConstants();
      addEvents(system.deadLetters());
      PlainLoop.run(folder, programs);
    } finally {
      system.terminate();
    }
    return tests.stream();
  }
}
