package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.pekko.TestCluster.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * A program whose entity must give the results of a plain loop over its event handler, on three
 * nodes: live, after late events, after a restart and after a compaction. An event may be refused.
 */
final class PlainLoop<E, S> {
  EntityType<Integer, E, S> type;
  final List<Throwable> refusals = new ArrayList<>();
  List<String> warnings = List.of();
  boolean wasCompacted;

  /** The warnings of all nodes after the first events. */
  List<String> firstWarnings = List.of();

  private final Supplier<S> empty;
  private final IntFunction<E> events;
  private final BiFunction<S, E, S> handler;
  private final Function<S, ?> content;
  private Function<S, ?> identities = state -> "";

  /** The numbers of the acknowledged events that each node has. They ascend in the total order. */
  private final Map<String, NavigableSet<Integer>> held = new HashMap<>();

  private volatile String seenByCommand;
  private Throwable failure;

  PlainLoop(
      String name,
      Class<E> eventClass,
      IntFunction<E> events,
      Class<S> stateClass,
      Supplier<S> empty,
      BiFunction<S, E, S> handler,
      Function<S, ?> content) {
    this.empty = empty;
    this.events = events;
    this.handler = handler;
    this.content = content;
    this.type =
        EntityType.of(name, eventClass, id -> new Entity())
            .withStates(stateClass)
            .withDeleteEventsOnSnapshot();
  }

  /** Also compares what depends on the identity of objects, until there is a snapshot. */
  PlainLoop<E, S> withIdentities(Function<S, ?> observed) {
    identities = observed;
    return this;
  }

  private final class Entity extends ReplicatedEntity<Integer, E, S> {
    @Override
    public S emptyState() {
      return empty.get();
    }

    @Override
    public Effect<E> onCommand(S state, Integer number) {
      seenByCommand = shown(state);
      return Effect.persist(events.apply(number));
    }

    @Override
    public S onEvent(S state, E event, EventContext context) {
      return handler.apply(state, event);
    }
  }

  void assertSameResults() {
    if (failure != null) {
      throw new AssertionError(type.name() + ": " + failure.getMessage(), failure);
    }
  }

  /** Runs all programs in one cluster; a failure ends only its own program. */
  static void run(Path folder, List<PlainLoop<?, ?>> programs) {
    List<PlainLoop<?, ?>> all = programs.stream().filter(PlainLoop::isAccepted).toList();
    EntityType<?, ?, ?>[] types =
        all.stream().map(it -> it.type).toArray(EntityType<?, ?, ?>[]::new);
    try (TestCluster cluster = new TestCluster(folder)) {
      List<Node> nodes = new ArrayList<>();
      List.of("n1", "n2", "n3").forEach(name -> nodes.add(cluster.start(name, types)));
      // So many that the late events precede an intermediate state of the fold.
      writeConcurrently(nodes, all, 0, 18);
      List<String> first = nodes.stream().flatMap(it -> it.entities.warnings().stream()).toList();
      all.forEach(it -> it.firstWarnings = it.own(first));
      cluster.shipAll();
      compare("after late events", nodes, all);
      nodes.set(1, deploy(cluster, nodes.get(1), types));
      compare("after a restart", nodes, all);

      all.forEach(it -> it.identities = state -> "");
      settle(cluster, nodes.get(0), all);
      nodes.set(0, deploy(cluster, nodes.get(0), types));
      compact(nodes.get(0));
      nodes.set(0, deploy(cluster, nodes.get(0), types));
      all.forEach(it -> it.noteCompaction(nodes.get(0)));
      compare("after a compaction", nodes, all);

      // Now the earlier events leave memory, so an opaque state needs the journal.
      settle(cluster, nodes.get(0), all);
      writeConcurrently(nodes, all, 20, 3);
      cluster.settle();
      compare("after late events on a snapshot", nodes, all);
      List<String> warnings = nodes.get(0).entities.warnings();
      all.forEach(it -> it.warnings = it.own(warnings));
    }
  }

  /** A type none of whose events can be stored is refused as a whole. */
  private boolean isAccepted() {
    Throwable refusal = catchThrowable(() -> StorableTypes.check(type));
    if (refusal != null) {
      assertThat(refusal)
          .hasMessageStartingWith("The events of '" + type.name() + "' cannot be read");
      refusals.add(refusal);
    }
    return refusal == null;
  }

  private List<String> own(List<String> all) {
    return all.stream().filter(it -> it.contains("'" + type.name() + "'")).toList();
  }

  private static void writeConcurrently(
      List<Node> nodes, List<PlainLoop<?, ?>> all, int first, int count) {
    for (int i = 0; i < count + 2; i++) {
      Node node = nodes.get(Math.max(0, 2 - i));
      nodes.forEach(other -> node.clock.observe(other.clock.now()));
      int number = first + i;
      all.stream().map(it -> it.write(node, number)).toList().forEach(Runnable::run);
    }
  }

  /** Sends a command, and returns the check of its response. */
  private Runnable write(Node node, int number) {
    NavigableSet<Integer> own = held.computeIfAbsent(node.name, name -> new TreeSet<>());
    CompletionStage<EntityAnswer<S>> response = node.get(type, ID).run(number);
    return () ->
        step(() -> {
          Throwable refusal = catchThrowable(() -> join(response));
          assertThat(seenByCommand).as("the command's state").isEqualTo(expected(own));
          if (refusal != null) {
            assertThat(refusal).hasMessageContaining("nothing was stored");
            refusals.add(refusal);
          } else {
            own.add(number);
            assertThat(shown(join(response).state())).as("live").isEqualTo(expected(own));
          }
        });
  }

  private static void compare(String when, List<Node> nodes, List<PlainLoop<?, ?>> all) {
    for (Node node : nodes) {
      Map<String, String> alarms = node.entities.status().differing();
      all.forEach(it -> it.compare(when, node, alarms));
    }
  }

  private void compare(String when, Node node, Map<String, String> alarms) {
    held.values().forEach(held.get(node.name)::addAll);
    step(() -> {
      String expected = expected(held.get(node.name));
      assertThat(shown(state(node, type))).as("%s at %s", when, node.name).isEqualTo(expected);
      assertThat(alarms.get(type.name() + "/" + ID)).isNull();
    });
  }

  private static void settle(TestCluster cluster, Node node, List<PlainLoop<?, ?>> all) {
    cluster.settle();
    for (PlainLoop<?, ?> it : all) {
      var entity = node.get(it.type, ID);
      it.step(() -> join(entity.awaitFinal(join(entity.get()).version(), Duration.ofMinutes(1))));
    }
    int failed = (int) all.stream().filter(it -> it.failure != null).count();
    eventually(() -> assertThat(node.entities.status().notSettled()).isLessThanOrEqualTo(failed));
  }

  private void noteCompaction(Node node) {
    int rows = node.database.entityRows(type.key(ID), 0, 100, 1 << 20).size();
    wasCompacted = rows < held.get(node.name).size();
  }

  private String expected(NavigableSet<Integer> numbers) {
    S state = empty.get();
    for (int number : numbers) {
      state = handler.apply(state, events.apply(number));
    }
    return shown(state);
  }

  private String shown(S state) {
    return content.apply(state) + " " + identities.apply(state);
  }

  private void step(ThrowingCallable step) {
    if (failure == null) {
      failure = catchThrowable(step);
    }
  }
}
