package dev.converge.multinode.release;

import com.google.common.collect.ImmutableList;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StateCodec;
import dev.converge.pekko.TypeFixture;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.text.NumberFormat;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.Address;

/**
 * Uses values that do not survive a codec or a copy exactly, as events and as states, and tells
 * which uses succeed. It runs on the jars of a release too, so it may use only what {@link
 * Release#FIFTH} has.
 */
@SuppressWarnings({
  "UnusedVariable",
  "NullOptional",
  "UnnecessaryStringBuilder",
  "IdentityHashMapUsage"
}) // on purpose
public final class LossyValues {
  static final String ACCEPTED = "accepted: ";

  public record Paid(long cents) {}

  /** A state that the handler modifies. */
  public static class Bean {
    public long cents;
  }

  public record NullOptional(String text, Optional<String> tag) {}

  public record NullOptionalInt(OptionalInt count) {}

  public record NullInList(List<Optional<String>> tags) {}

  public record NullReference(AtomicReference<String> name) {}

  public record NullToEmpty(String text, List<String> tags) {
    public NullToEmpty {
      tags = tags == null ? List.of() : tags;
    }
  }

  public record Untyped(Object value) {}

  public record Formatted(NumberFormat format) {}

  public record Sorted(Map<String, Integer> counts) {}

  public static final class Formats extends Bean {
    private final NumberFormat format =
        new DecimalFormat("0.00", DecimalFormatSymbols.getInstance(Locale.ROOT));
  }

  public static final class FormatsAndUntyped extends Bean {
    private final NumberFormat format =
        new DecimalFormat("0.00", DecimalFormatSymbols.getInstance(Locale.ROOT));
    public Object value;
  }

  public static final class Joins extends Bean {
    private final StringJoiner text = new StringJoiner(",");
    private int count;
  }

  public static final class NullWithPrivate extends Bean {
    public Optional<String> tag;
    private int count;
  }

  public static final class LazyPattern extends Bean {
    private Pattern pattern;
  }

  public static final class OtherPattern extends Bean {
    private Pattern pattern = Pattern.compile("a");
  }

  public static final class LazyFormatter extends Bean {
    private DateTimeFormatter formatter;
  }

  public static final class LazyLock extends Bean {
    private Object lock;
  }

  public static final class LazyComparator extends Bean {
    private Comparator<String> order;
  }

  public static final class Failure extends Bean {
    private Exception cause;
  }

  public static final class Sender extends Bean {
    private ActorPath path;
    private Address address;
  }

  public static final class OnlySender {
    private ActorPath path;
  }

  public static final class EmptyPrivate extends Bean {
    private ImmutableList<String> tags;
  }

  public static final class Bits extends Bean {
    private final BitSet bits = new BitSet();
  }

  public static final class Dice extends Bean {
    private final Random random = new Random(1);
  }

  public static final class Buffer extends Bean {
    private final ByteBuffer bytes = ByteBuffer.allocate(2);
  }

  public static final class Statistics extends Bean {
    private final LongSummaryStatistics all = new LongSummaryStatistics();
  }

  public static final class Counts extends Bean {
    public Map<String, Integer> counts;
  }

  public static final class Names extends Bean {
    public Collection<String> names;
  }

  public static final class Waiting extends Bean {
    public Queue<String> names;
  }

  public static final class Twice extends Bean {
    public List<String> one = new ArrayList<>();
    public List<String> other = one;
  }

  public static final class Viewed extends Bean {
    public List<String> items = new ArrayList<>();
    public List<String> view = Collections.unmodifiableList(items);
  }

  public static final class TransientView extends Bean {
    public List<String> items = new ArrayList<>();
    private transient List<String> view = Collections.unmodifiableList(items);
  }

  public static final class Keys extends Bean {
    public Map<String, Integer> counts = new HashMap<>();
    private transient Set<String> keys = counts.keySet();
  }

  public static final class Unique extends Bean {
    public UUID id = UUID.randomUUID();
  }

  private static final class Program<E, S> extends ReplicatedEntity<E, E, S> {
    private final Supplier<S> empty;
    private final UnaryOperator<S> handler;

    Program(Supplier<S> empty, UnaryOperator<S> handler) {
      this.empty = empty;
      this.handler = handler;
    }

    @Override
    public S emptyState() {
      return empty.get();
    }

    @Override
    public Effect<E> onCommand(S state, E command) {
      return Effect.persist(command);
    }

    @Override
    public S onEvent(S state, E event, EventContext context) {
      return handler.apply(state);
    }
  }

  private final Path folder;
  private final List<String> verdicts = new ArrayList<>();

  private LossyValues(Path folder) {
    this.folder = folder;
  }

  /** Takes a folder for temporary files. */
  public static void main(String[] args) {
    verdicts(Path.of(args[0])).forEach(System.out::println);
  }

  /** Returns a line for each use of each value. */
  static List<String> verdicts(Path folder) {
    LossyValues values = new LossyValues(folder);
    values.useRecords();
    values.usePrivateFields();
    values.useCollections();
    values.useHandlers();
    return values.verdicts;
  }

  private void useRecords() {
    use("null", () -> new NullOptional("hi", null));
    use("null", () -> new NullOptionalInt(null));
    use("null", () -> new NullInList(Collections.singletonList(null)));
    use("null", () -> new NullReference(null));
    use("null", () -> new NullToEmpty(null, null));
    use(
        "new",
        () ->
            new Formatted(
                new DecimalFormat("0.00", DecimalFormatSymbols.getInstance(Locale.ROOT))));
    use("a record", () -> new Untyped(new Paid(1)));
    use("a UUID", () -> new Untyped(new UUID(1, 2)));
    use("a builder", () -> new Untyped(new StringBuilder("a")));
    use("a pattern", () -> new Untyped(Pattern.compile("a")));
    use("a comparator", () -> new Sorted(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)));
    use("a wrapped one", () -> new Sorted(Collections.unmodifiableMap(byLength())));
  }

  private void usePrivateFields() {
    use("new", Formats::new);
    use("new", Unique::new);
    use("a record", FormatsAndUntyped::new, it -> it.value = new Paid(1));
    use("filled", Joins::new, it -> it.count = it.text.add("a").length());
    use("null", NullWithPrivate::new, it -> it.count = 1);
    use("set", LazyPattern::new, it -> it.pattern = Pattern.compile("a"));
    use("set", OtherPattern::new, it -> it.pattern = Pattern.compile("b"));
    use("set", LazyFormatter::new, it -> it.formatter = DateTimeFormatter.ISO_DATE);
    use("set", LazyLock::new, it -> it.lock = new Object());
    use("a string", LazyLock::new, it -> it.lock = "a");
    use("set", LazyComparator::new, it -> it.order = Comparator.reverseOrder());
    use("set", Failure::new, it -> it.cause = new IllegalStateException());
    use("a path", Sender::new, it -> it.path = ActorPaths.fromString("pekko://shop/user/a"));
    use("an address", Sender::new, it -> it.address = new Address("pekko", "shop"));
    use("unset", OnlySender::new);
    use("empty", EmptyPrivate::new, it -> it.tags = ImmutableList.of());
    use("filled", EmptyPrivate::new, it -> it.tags = ImmutableList.of("a"));
    use("set", Bits::new, it -> it.bits.set(1));
    use("new", Dice::new);
    use("used", Dice::new, it -> it.cents = it.random.nextInt());
    use("new", Buffer::new);
    use("filled", Buffer::new, it -> it.bytes.put(0, (byte) 1));
    use("new", Statistics::new);
    use("filled", Statistics::new, it -> it.all.accept(1));
  }

  private void useCollections() {
    Map<String, Supplier<Map<String, Integer>>> maps = new LinkedHashMap<>();
    maps.put("sorted", TreeMap::new);
    maps.put("by length", LossyValues::byLength);
    maps.put("by identity", IdentityHashMap::new);
    maps.put("by access", () -> new LinkedHashMap<>(2, 1, true));
    maps.forEach(
        (name, map) -> {
          use(name, Counts::new, it -> it.counts = map.get());
          use(
              "wrapped " + name,
              Counts::new,
              it -> it.counts = Collections.synchronizedMap(map.get()));
        });
    use("a set", Names::new, it -> it.names = new TreeSet<>());
    use("values", Names::new, it -> it.names = new HashMap<String, String>().values());
    use("a sublist", Names::new, it -> it.names = new ArrayList<>(List.of("a", "b")).subList(0, 1));
    use("by priority", Waiting::new, it -> it.names = new PriorityQueue<>());
    use("blocking", Waiting::new, it -> it.names = new ArrayBlockingQueue<>(2));
    use("filled", Twice::new, it -> it.one.add("a"));
    use("filled", Viewed::new, it -> it.items.add("a"));
    use("filled", TransientView::new, it -> it.items.add("a"));
    use("filled", Keys::new, it -> it.counts.put("a", 1));
  }

  private void useHandlers() {
    List<String> shared = new ArrayList<>();
    Map<String, UnaryOperator<Names>> handlers = new LinkedHashMap<>();
    handlers.put("random", it -> named(List.of(UUID.randomUUID().toString())));
    handlers.put("shares a constant", it -> named(shared));
    handlers.put("modifies a constant", it -> named(shared.add("a") ? shared : List.of()));
    handlers.forEach(
        (name, handler) -> {
          shared.clear();
          EntityType<Paid, Paid, Names> type =
              EntityType.of("states", Paid.class, id -> new Program<>(Names::new, handler));
          attempt("handler, " + name, () -> payTwice(type));
        });
  }

  private static Names named(List<String> names) {
    Names state = new Names();
    state.names = names;
    return state;
  }

  private static Map<String, Integer> byLength() {
    return new TreeMap<>(Comparator.comparing(String::length));
  }

  private <V> void use(String variant, Supplier<V> empty, Consumer<V> change) {
    use(
        variant,
        () -> {
          V value = empty.get();
          change.accept(value);
          return value;
        });
  }

  @SuppressWarnings("unchecked") // each supplier gives one class
  private <V> void use(String variant, Supplier<V> value) {
    Class<V> declared = (Class<V>) value.get().getClass();
    String name = declared.getSimpleName() + ", " + variant + ", ";
    EntityType<V, V, Long> events =
        EntityType.of("events", declared, id -> new Program<V, Long>(() -> 0L, it -> it + 1));
    attempt(name + "event", () -> EntityTestKit.of(events, "a").at("a").run(value.get()));
    attempt(name + "event in a fixture", () -> fixture(events.keepHistory(), value.get()));

    EntityType<Paid, Paid, V> states =
        EntityType.of("states", Paid.class, id -> new Program<>(value, LossyValues::pay));
    attempt(name + "state", () -> payTwice(states));
    attempt(name + "stored state", () -> payTwice(states.withStates(declared)));
    attempt(name + "state in a fixture", () -> fixture(states.withStates(declared), new Paid(1)));
    attempt(name + "state for a device", () -> StateCodec.cbor(declared).encode(value.get()));
    attempt(
        name + "laws",
        () ->
            EntityLaws.of(states.factory().apply("a").model())
                .events(it -> new Paid(1))
                .histories(5)
                .check());
  }

  private static <V> V pay(V state) {
    if (state instanceof Bean bean) {
      bean.cents++;
    }
    return state;
  }

  private static void payTwice(EntityType<Paid, Paid, ?> type) {
    var replica = EntityTestKit.of(type, "a", "b").at("a");
    replica.run(new Paid(1));
    replica.run(new Paid(1));
  }

  private <E> void fixture(EntityType<E, E, ?> type, E event) {
    var replica = EntityTestKit.of(type.factory().apply("a"), "a").at("a");
    replica.run(event);
    TypeFixture.record(folder.resolve("fixture.json"), type, replica.history());
    TypeFixture.verify(folder.resolve("fixture.json"), type);
  }

  private void attempt(String name, Runnable use) {
    try {
      use.run();
      verdicts.add(ACCEPTED + name);
    } catch (RuntimeException | AssertionError e) {
      verdicts.add("refused: " + name + ": " + e.toString().lines().findFirst().orElseThrow());
    }
  }
}
