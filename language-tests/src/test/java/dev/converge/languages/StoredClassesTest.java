package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.Module;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.node.ConvergeNode;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Each sample, as a state and as an event, on two real nodes. The result must be that of a plain
 * loop. Only what Pekko's serializer gets wrong may be refused, or go without snapshots.
 */
class StoredClassesTest {
  private static final int EVENTS = 2_500;
  private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("tests.await", 480));
  private static final String ID = "a";

  /** These get no snapshots, or are refused. Pekko gets them wrong. */
  private static final List<String> SAFE_PATH =
      List.of(
          "Evicting-state",
          "GuavaReversed-state",
          "GuavaReversed-event",
          "VavrOrdered-state",
          "VavrOrdered-event",
          "VavrReversed-state",
          "Stacked-state",
          "kotlin.Defaulted-state",
          "kotlin.Defaulted-event",
          "scala.ErasedLong-state",
          "scala.ErasedLong-event",
          "scala.IntKeys-state",
          "scala.IntKeys-event",
          "scala.Reversed-state",
          "scala.Reversed-event",
          "scala.Ordered-state",
          "scala.Defaulted-state",
          "scala.Defaulted-event");

  private final List<Run<?, ?>> runs = new ArrayList<>();
  private final List<Integer> written = new ArrayList<>();
  private final AtomicLong skipped = new AtomicLong();

  /** One entity type. A failure ends only its own run. */
  private final class Run<E, S> {
    final EntityType<List<Integer>, E, S> type;
    final boolean isRightInPekko;
    final Supplier<S> empty;
    final IntFunction<E> events;
    final BiFunction<S, E, S> handler;
    final Function<S, String> show;
    Throwable refusal;
    Throwable failure;
    boolean isCompacted;
    boolean isWarnedOf;

    Run(
        Sample<?> sample,
        EntityType<List<Integer>, E, S> plain,
        boolean isRightInPekko,
        Supplier<S> empty,
        IntFunction<E> events,
        BiFunction<S, E, S> handler,
        Function<S, String> show) {
      this.type =
          plain.withModules(sample.modules().toArray(Module[]::new)).withDeleteEventsOnSnapshot();
      this.isRightInPekko = isRightInPekko;
      this.empty = empty;
      this.events = events;
      this.handler = handler;
      this.show = show;
      this.refusal = catchThrowable(() -> StorableTypes.check(type));
    }

    EntityRef<List<Integer>, E, S> at(ConvergeNode node) {
      return node.entities().get(type, ID);
    }

    String after(List<Integer> numbers, IntFunction<E> event) {
      S state = empty.get();
      for (int number : numbers) {
        state = handler.apply(state, event.apply(number));
      }
      return show.apply(state);
    }

    void compare(String when, ConvergeNode node) {
      assertThat(show.apply(join(at(node).get()).state()))
          .as("%s, at %s", when, node.name())
          .isEqualTo(after(written, events));
    }

    @SuppressWarnings("unchecked") // the feed of this type
    void compareFeed(List<Object> feed) {
      assertThat(feed.size()).as("events in the feed").isEqualTo(written.size());
      List<Integer> positions = IntStream.range(0, feed.size()).boxed().toList();
      assertThat(after(positions, i -> (E) feed.get(i))).isEqualTo(after(written, events));
    }

    void check() {
      if (failure != null) {
        throw new AssertionError(failure);
      } else if (!SAFE_PATH.contains(type.name()) || isRightInPekko) {
        assertThat(refusal).as("refusal").isNull();
        assertThat(isCompacted).as("compacted").isTrue();

      } else if (refusal != null) {
        assertThat(refusal).hasMessageFindingMatch("nothing was stored|cannot be read");
      } else {
        assertThat(isCompacted || isWarnedOf).as("compacted, or named in a warning").isTrue();
      }
    }

    String outcome() {
      return (type.name() + ": Pekko is " + (isRightInPekko ? "right" : "wrong") + ", Converge ")
          + (refusal != null ? "refuses it" : isCompacted ? "stores it" : "takes no snapshots");
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private <T> void add(Sample<T> it, PekkoSerializer pekko) {
    runs.add(
        new Run<>(
            it, it.asState(), pekko.stores(it, true), it.empty(), n -> n, it.add(), it.show()));
    runs.add(
        new Run<>(
            it,
            it.asEvent(),
            pekko.stores(it, false),
            () -> 0,
            it::value,
            it::hash,
            String::valueOf));
  }

  private void each(Consumer<Run<?, ?>> step) {
    for (Run<?, ?> run : runs) {
      if (run.refusal == null && run.failure == null) {
        run.failure = catchThrowable(() -> step.accept(run));
      }
    }
  }

  @TestFactory
  Stream<DynamicTest> every_class_is_stored_right_or_takes_the_safe_path() {
    try (PekkoSerializer pekko = new PekkoSerializer(Samples.all())) {
      String chosen = System.getProperty("converge.samples", ".*");
      Samples.all().stream().filter(it -> it.name().matches(chosen)).forEach(it -> add(it, pekko));
    }
    try (ClusterTestKit cluster =
        ClusterTestKit.builder(2)
            .settings("converge.entities { retention = 1h, offline-horizon = 1h }")
            .configure(node -> node.clock(() -> System.currentTimeMillis() + skipped.get()))
            .configure(node ->
                runs.stream().filter(it -> it.refusal == null).forEach(it -> node.host(it.type)))
            .start()) {
      each(it -> it.refusal = catchThrowable(() -> join(it.at(cluster.node(1)).run(next(12)))));
      written.addAll(next(12));
      each(it -> it.compare("live", cluster.node(1)));
      writeLateEvents(cluster, "after a late event");
      while (written.size() < EVENTS) {
        write(cluster.node(1), 250);
      }
      cluster.restart(2);
      compare(cluster, "after a restart");
      compareFeed(cluster.node(2));
      compact(cluster);
      cluster.restart(1);
      compare(cluster, "after a compaction");
      writeLateEvents(cluster, "after a late event on a snapshot");
      each(it ->
          assertThat(join(cluster.node(1).entities().stateHash(it.type, ID)))
              .as("the hash of a snapshot's successor")
              .isPresent()
              .isEqualTo(join(cluster.node(2).entities().stateHash(it.type, ID))));
      assertThat(cluster.nodes()).allMatch(it -> it.entities().status().differing().isEmpty());
    }
    runs.forEach(it -> System.out.println(it.outcome()));
    assertThat(runs.stream().filter(it -> it.isRightInPekko)).hasSizeGreaterThan(runs.size() / 2);
    return runs.stream().map(it -> DynamicTest.dynamicTest(it.outcome(), it::check));
  }

  private List<Integer> next(int count) {
    return IntStream.range(written.size(), written.size() + count).boxed().toList();
  }

  private void write(ConvergeNode node, int count) {
    List<Integer> numbers = next(count);
    each(it -> join(it.at(node).run(numbers)));
    written.addAll(numbers);
  }

  private void writeLateEvents(ClusterTestKit cluster, String when) {
    compare(cluster, "on a peer");
    cluster.partition(2);
    write(cluster.node(2), 2);
    skipped.addAndGet(1_000);
    write(cluster.node(1), 20);
    cluster.heal();
    compare(cluster, when);
  }

  private void compare(ClusterTestKit cluster, String when) {
    cluster.awaitConverged(LIMIT);
    cluster.nodes().forEach(node -> each(it -> it.compare(when, node)));
  }

  private void compareFeed(ConvergeNode node) {
    each(it -> join(it.at(node).awaitFinal(join(it.at(node).get()).version(), LIMIT)));
    Map<String, List<Object>> events = new HashMap<>();
    FinalFeed.Page page = new FinalFeed.Page(List.of(), FeedCursor.START, false, false);
    while (!page.atEnd()) {
      page = join(node.entities().feed().page(page.next(), 1_000));
      for (FinalFeed.FeedEvent one : page.events()) {
        events
            .computeIfAbsent(one.event().type(), type -> new ArrayList<>())
            .add(one.event().outcome().event().payload());
      }
    }
    each(it -> it.compareFeed(events.get(it.type.name())));
  }

  /** Lets time pass until each type is compacted, or the node has said why it cannot be. */
  private void compact(ClusterTestKit cluster) {
    ConvergeNode node = cluster.node(1);
    Set<String> before = typesWithTheirFirstEvent(node);
    each(it -> assertThat(before).contains(it.type.name()));
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        // The first compaction can overtake a reader that began before it.
        .ignoreExceptionsMatching(it -> it.getCause() instanceof FeedGoneException)
        .untilAsserted(() -> {
          skipped.addAndGet(Duration.ofMinutes(20).toMillis());
          List<String> warnings = node.entities().warnings();
          Set<String> intact = typesWithTheirFirstEvent(node);
          List<String> open = new ArrayList<>();
          each(it -> {
            it.isCompacted = !intact.contains(it.type.name());
            it.isWarnedOf = warnings.toString().contains("'" + it.type.name() + "'");
            if (!it.isCompacted && !(it.isWarnedOf && SAFE_PATH.contains(it.type.name()))) {
              open.add(it.type.name());
            }
          });
          assertThat(open).isEmpty();
        });
  }

  /** The first command of each type precedes all others in the feed. */
  private Set<String> typesWithTheirFirstEvent(ConvergeNode node) {
    Set<String> types = new HashSet<>();
    FinalFeed.Page page = new FinalFeed.Page(List.of(), FeedCursor.OLDEST, false, false);
    for (int read = 0; read < 12 * runs.size() && !page.atEnd(); read += page.events().size()) {
      page = join(node.entities().feed().read(page.next(), 1_000, key -> true)).page();
      page.events().stream()
          .map(FinalFeed.FeedEvent::event)
          .filter(it -> it.outcome().dot().replica().name().equals(node.name()))
          .filter(it -> it.outcome().dot().sequence() == 1)
          .forEach(it -> types.add(it.type()));
    }
    return types;
  }
}
