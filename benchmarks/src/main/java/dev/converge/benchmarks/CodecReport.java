package dev.converge.benchmarks;

import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.KitChecks;
import dev.converge.entity.internal.StoredStates;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StateCodec;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The CPU time of storing records, with this build and with other jars, in turns. Arguments: the
 * directory of those jars, and how many rounds.
 */
public final class CodecReport {
  private static final int LOADERS = 3;

  /** The last result, kept so that the work cannot be optimized away. */
  static volatile Object kept = "";

  sealed interface Event {}

  record Added(String order, List<Line> lines, Optional<Instant> at) implements Event {}

  record Closed(long cents) implements Event {}

  record Line(String sku, int count, long cents) {}

  record State(List<Line> lines, Map<String, Integer> counts) {}

  private static final class Orders extends ReplicatedEntity<Event, Event, State> {
    @Override
    public State emptyState() {
      return new State(List.of(), Map.of());
    }

    @Override
    public Effect<Event> onCommand(State state, Event command) {
      return Effect.persist(command);
    }

    @Override
    public State onEvent(State state, Event event, EventContext context) {
      return state;
    }
  }

  private CodecReport() {}

  /** Returns the operations, by their names, on the classes of this class's loader. */
  public static Map<String, Supplier<Object>> operations() {
    EntityType<Event, Event, State> type = EntityType.of("orders", Orders::new).withStates();
    StateCodec<State> states = Objects.requireNonNull(type.states());
    StateCodec<State> snapshots = StoredStates.current(states);
    KitChecks checks = new KitChecks(type);
    List<Line> lines =
        IntStream.range(0, 20).mapToObj(i -> new Line("sku" + i, i, 99L * i)).toList();
    Event small = new Closed(1_050);
    Event large = new Added("o1", List.copyOf(lines.subList(0, 3)), Optional.of(Instant.EPOCH));
    State state = new State(lines, Map.of("tea", 2));
    byte[] event = type.events().encode(large);
    byte[] snapshot = snapshots.encode(state);
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("write and check a small event", () -> checks.readBack(type, small));
    all.put("write and check an event", () -> checks.readBack(type, large));
    all.put("read an event", () -> type.events().decode(event));
    all.put("write and check a snapshot", () -> snapshots.encode(state));
    all.put("read a snapshot", () -> snapshots.decode(snapshot));
    all.put("hash a state", () -> StoredStates.canonical(states, state));
    return all;
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Supplier<Object>> load(File[] first) throws Exception {
    List<URL> path = new ArrayList<>();
    for (File jar : first) {
      path.add(jar.toURI().toURL());
    }
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(new File(entry).toURI().toURL());
    }
    ClassLoader loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    return (Map<String, Supplier<Object>>)
        loader.loadClass(CodecReport.class.getName()).getMethod("operations").invoke(null);
  }

  private static double nanos(Supplier<Object> operation) {
    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    for (int i = 0; i < 500; i++) {
      kept = operation.get();
    }
    return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 500.0;
  }

  /** Runs the report. Each side is loaded several times, because the JIT's results vary. */
  public static void main(String[] arguments) throws Exception {
    File[] jars = Objects.requireNonNull(new File(arguments[0]).listFiles(), "no such directory");
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 300;
    List<Map<String, Supplier<Object>>> sides = new ArrayList<>();
    for (int i = 0; i < 2 * LOADERS; i++) {
      sides.add(load(i % 2 == 0 ? jars : new File[0]));
    }
    List<String> names = List.copyOf(sides.get(0).keySet());
    double[][][] times = new double[names.size()][sides.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int row = 0; row < names.size(); row++) {
        for (int side = 0; side < sides.size(); side++) {
          times[row][side][round] =
              nanos(Objects.requireNonNull(sides.get(side).get(names.get(row))));
        }
      }
    }
    System.out.println("| operation | other jars, ns | this build, ns | ratio |");
    for (int row = 0; row < names.size(); row++) {
      double[] means = new double[2];
      for (int side = 0; side < sides.size(); side++) {
        // The median of the last third, by when the code is compiled.
        double[] last = Arrays.copyOfRange(times[row][side], 2 * rounds / 3, rounds);
        Arrays.sort(last);
        means[side % 2] += last[last.length / 2] / LOADERS;
      }
      System.out.printf(
          Locale.ROOT,
          "| %s | %.0f | %.0f | %.2f |%n",
          names.get(row),
          means[0],
          means[1],
          means[1] / means[0]);
    }
  }
}
