package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.Deploys.compact;
import static dev.converge.pekko.Deploys.deploy;
import static dev.converge.pekko.Deploys.state;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.converge.entity.internal.StorableTypes;
import dev.converge.pekko.OrdinaryClasses.Storage;
import dev.converge.pekko.OrdinaryClasses.Way;
import dev.converge.pekko.TestCluster.Node;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each of the {@link OrdinaryClasses}, as a state and as an event, through late events, snapshots,
 * a compaction and restarts. The result must equal a plain list, or the first write is refused.
 */
class OrdinaryClassesTest {
  @TempDir Path folder;

  private final List<Case> cases = new ArrayList<>();
  private final List<String> model = new ArrayList<>();

  private static final class Case {
    final EntityType<Object, Object, Object> type;
    final Supplier<Object> emptyEvent;
    final boolean isRefused;
    final boolean isCompacted;
    Throwable refusal;
    Throwable failure;
    boolean wasCompacted;

    @SuppressWarnings("unchecked")
    Case(String name, Way events, Way states) {
      // One instance, which all folds of both nodes share.
      Object empty = states.empty().get();
      emptyEvent = events.empty();
      isRefused = events.storage() == Storage.NEITHER;
      isCompacted = states.storage() == Storage.BOTH;
      type =
          Deploys.type(
                  name,
                  (Class<Object>) emptyEvent.get().getClass(),
                  empty,
                  (state, event) -> add(state, numbered(words(state), words(event))))
              .withStates((Class<Object>) empty.getClass())
              .withDeleteEventsOnSnapshot();
    }

    /** Runs a step unless the case has ended, so that a failure does not affect the others. */
    void step(ThrowingCallable step) {
      if (refusal == null && failure == null) {
        failure = catchThrowable(step);
      }
    }

    void check() {
      assertThat(failure).as("a wrong result").isNull();
      assertThat(refusal != null).as("refused: %s", refusal).isEqualTo(isRefused);
      if (isRefused) {
        assertThat(refusal)
            .hasMessageContaining(emptyEvent.get().getClass().getSimpleName())
            .hasMessageFindingMatch("nothing was stored|^The events of .* cannot be read");
      } else {
        assertThat(wasCompacted).as("compacted").isEqualTo(isCompacted);
      }
    }
  }

  @SuppressWarnings("unchecked")
  private static Object add(Object holder, String word) {
    return ((Function<String, Object>) holder).apply(word);
  }

  @SuppressWarnings("unchecked")
  private static List<String> words(Object holder) {
    return ((Supplier<List<String>>) holder).get();
  }

  /** The number makes an event show in the state if it is applied twice or out of order. */
  private static String numbered(List<String> before, List<String> event) {
    return String.format(Locale.ROOT, "%02d %s", before.size(), event);
  }

  @TestFactory
  Stream<DynamicTest> every_class_keeps_its_data_or_is_refused() throws Exception {
    List<Way> ways = new ArrayList<>(OrdinaryClasses.WAYS);
    ways.addAll(lombok());
    for (Way way : ways) {
      String name = way.empty().get().getClass().getSimpleName();
      cases.add(new Case(name + "-state", ways.get(0), way));
      cases.add(new Case(name + "-event", way, ways.get(0)));
    }
    cases.forEach(it -> it.refusal = catchThrowable(() -> StorableTypes.check(it.type)));
    EntityType<?, ?, ?>[] types =
        cases.stream()
            .filter(it -> it.refusal == null)
            .map(it -> it.type)
            .toArray(EntityType<?, ?, ?>[]::new);
    try (TestCluster cluster = new TestCluster(folder)) {
      Node one = cluster.start("n1", types);
      Node two = cluster.start("n2", types);
      // So many that the late event precedes an intermediate state of the fold.
      writeOnBothSides(cluster, one, two, 18);
      one = deploy(cluster, one, types);
      compact(one);
      for (Case it : cases) {
        it.wasCompacted =
            one.database.entityRows(it.type.key(ID), 0, 100, 1 << 20).size() < model.size();
      }
      one = deploy(cluster, one, types);
      compare(one);
      writeOnBothSides(cluster, one, two, 2);
      compare(deploy(cluster, two, types));
    }
    return cases.stream().map(it -> DynamicTest.dynamicTest(it.type.name(), it::check));
  }

  private void writeOnBothSides(TestCluster cluster, Node one, Node two, int count) {
    write(two);
    one.clock.observe(two.clock.now());
    for (int i = 0; i < count; i++) {
      write(one);
    }
    cluster.settle();
    compare(one);
    compare(two);
    for (Case it : cases) {
      it.step(() ->
          join(
              one.get(it.type, ID)
                  .awaitFinal(join(one.get(it.type, ID).get()).version(), Duration.ofMinutes(1))));
    }
    eventually(() -> assertThat(one.entities.status().notSettled()).isZero());
  }

  private void write(Node node) {
    String word = "word" + model.size();
    for (Case it : cases) {
      it.step(() -> join(node.get(it.type, ID).run(add(it.emptyEvent.get(), word))));
      if (model.isEmpty() && it.refusal == null) {
        it.refusal = it.failure;
        it.failure = null;
      }
    }
    model.add(numbered(model, List.of(word)));
  }

  private void compare(Node node) {
    for (Case it : cases) {
      it.step(() -> {
        assertThat(words(state(node, it.type))).isEqualTo(model);
        assertThat(node.entities.status().differing()).doesNotContainKey(it.type.name() + "/" + ID);
      });
    }
  }

  private List<Way> lombok() throws Exception {
    Path source = Files.writeString(folder.resolve("Generated.java"), OrdinaryClasses.LOMBOK);
    String lombok = "target/tools/lombok.jar";
    Process javac =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-parameters",
                "-processorpath",
                lombok,
                "-cp",
                lombok + File.pathSeparator + System.getProperty("java.class.path"),
                source.toString())
            .redirectErrorStream(true)
            .start();
    List<String> output = javac.inputReader().lines().toList();
    assertThat(javac.waitFor()).as("%s", output).isZero();
    ClassLoader loader =
        new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    List<?> factories = (List<?>) loader.loadClass("Generated").getField("EMPTY").get(null);
    return factories.stream().map(it -> new Way(Storage.BOTH, ((Supplier<?>) it)::get)).toList();
  }
}
