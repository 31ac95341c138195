package dev.converge.languages;

import com.example.meter.MeterProtos.Reading;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.guava.GuavaModule;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Multiset;
import io.vavr.collection.HashMap;
import io.vavr.collection.HashSet;
import io.vavr.collection.LinkedHashMap;
import io.vavr.collection.TreeSet;
import io.vavr.control.Option;
import io.vavr.jackson.datatype.VavrModule;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import lombok.extern.jackson.Jacksonized;
import org.immutables.value.Value;
import org.joda.money.Money;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.TreePVector;

/** Java classes with Lombok, Immutables, Guava, Vavr, PCollections, Joda and protobuf. */
final class JavaSamples {
  private JavaSamples() {}

  record Line(String sku, int count) {}

  sealed interface Payment {}

  record Cash(int cents) implements Payment {}

  record Voucher(LocalDate until) implements Payment {}

  static final class Unpaid implements Payment {
    static final Unpaid INSTANCE = new Unpaid();

    private Unpaid() {}

    @Override
    public String toString() {
      return "unpaid " + (this == INSTANCE);
    }
  }

  record Records(Payment last, List<Line> lines, Optional<Instant> at) {}

  record Simple(List<Line> lines, Optional<Instant> at) {}

  @lombok.Value
  @lombok.Builder
  @Jacksonized
  static class Rated {
    int stars;
    Instant at;

    public boolean isGood() {
      return stars > 3;
    }
  }

  record Formatted(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}

  @lombok.ToString
  static class Amount {
    private String currency = "EUR";
    private long cents;

    public String getCurrency() {
      return currency;
    }

    Amount plus(int more) {
      Amount sum = new Amount();
      sum.cents = cents + more;
      return sum;
    }
  }

  @Value.Immutable
  @JsonSerialize(as = ImmutablePaid.class)
  @JsonDeserialize(as = ImmutablePaid.class)
  interface Paid {
    Amount amount();
  }

  @Value.Immutable
  @JsonSerialize(as = ImmutableDated.class)
  @JsonDeserialize(as = ImmutableDated.class)
  interface Dated {
    Instant at();

    Optional<Payment> payment();

    List<String> notes();

    @Value.Derived
    default long seconds() {
      return at().getEpochSecond();
    }
  }

  @Value.Immutable
  @JsonDeserialize(builder = ImmutableBuilt.Builder.class)
  interface Built {
    List<Integer> numbers();

    Instant at();

    @Value.Derived
    default int size() {
      return numbers().size();
    }
  }

  @lombok.Value
  @JsonDeserialize
  static class Greeted {
    String name;
    int times;

    @JsonCreator
    Greeted(String name, int times) {
      this.name = name;
      this.times = times;
    }
  }

  @lombok.Value
  @lombok.Builder
  @Jacksonized
  static class Review {
    int stars;
    Instant at;
    Amount amount;
  }

  @lombok.Data
  static class Counted {
    private int total;
  }

  @lombok.Value
  @lombok.AllArgsConstructor(access = lombok.AccessLevel.PRIVATE)
  static class Factory {
    int total;
    String text;

    @JsonCreator
    static Factory of(int total, String text) {
      return new Factory(total, text);
    }
  }

  @lombok.ToString
  static class Evicting {
    public Queue<Integer> last = EvictingQueue.create(3);
  }

  @lombok.ToString(of = "total")
  static class Cached {
    public int total;
    public StringBuilder cache = new StringBuilder();
  }

  abstract static class WithoutCache {
    @JsonIgnore public StringBuilder cache;
  }

  /** Has no constructor that Jackson could call. */
  @lombok.EqualsAndHashCode
  static final class Celsius {
    private final int tenths;

    private Celsius(int degrees, int more) {
      tenths = 10 * degrees + more;
    }

    static Celsius read(String text) {
      return new Celsius(0, Integer.parseInt(text));
    }

    @Override
    public String toString() {
      return String.valueOf(tenths);
    }
  }

  record Warm(Celsius value) {}

  record GuavaList(ImmutableList<Payment> all) {}

  record GuavaMaps(ImmutableMap<String, Line> lines, ImmutableListMultimap<String, Integer> all) {}

  record GuavaCounts(Multiset<String> counts) {}

  record GuavaReversed(ImmutableSortedSet<Integer> best) {}

  record VavrList(io.vavr.collection.List<Payment> all, Option<Line> last) {}

  record VavrMap(io.vavr.collection.Map<String, Amount> all, io.vavr.collection.Set<String> tags) {}

  record VavrOrdered(io.vavr.collection.Map<String, Integer> all) {}

  record VavrSorted(io.vavr.collection.SortedSet<Integer> least) {}

  record VavrReversed(io.vavr.collection.SortedSet<Integer> best) {}

  record Persistent(PSequence<Integer> last, PMap<String, Integer> all) {}

  record Stacked(PSequence<Integer> last) {}

  record Priced(Money price) {}

  record Measured(Reading reading) {}

  private static Payment payment(int n) {
    return List.of(new Cash(n), new Voucher(LocalDate.ofEpochDay(n)), Unpaid.INSTANCE).get(n % 3);
  }

  private static Instant at(int n) {
    return Instant.ofEpochSecond(n, 5);
  }

  private static <T> Sample<T> of(Class<T> type, Supplier<T> empty, BiFunction<T, Integer, T> add) {
    return new Sample<>(type, empty, add, Object::toString);
  }

  static List<Sample<?>> all() {
    return List.of(
        of(
            Records.class,
            () -> new Records(new Cash(0), List.of(), Optional.empty()),
            (it, n) ->
                new Records(payment(n), List.of(new Line("" + it.last(), n)), Optional.of(at(n)))),
        of(
            Formatted.class,
            () -> new Formatted(LocalDate.EPOCH),
            (it, n) -> new Formatted(it.day().plusDays(1))),
        of(Amount.class, Amount::new, Amount::plus),
        of(
            Simple.class,
            () -> new Simple(List.of(), Optional.empty()),
            (it, n) -> new Simple(List.of(new Line("" + it.at(), n)), Optional.of(at(n)))),
        of(Rated.class, () -> new Rated(0, at(0)), (it, n) -> new Rated(it.getStars() + n, at(n))),
        of(
            Paid.class,
            () -> ImmutablePaid.builder().amount(new Amount()).build(),
            (it, n) -> ImmutablePaid.builder().amount(it.amount().plus(n)).build()),
        of(
            Dated.class,
            () -> ImmutableDated.builder().at(at(0)).build(),
            (it, n) ->
                ImmutableDated.builder()
                    .at(it.at().plusSeconds(n))
                    .payment(payment(n))
                    .addNotes("" + n)
                    .build()),
        of(
            Built.class,
            () -> ImmutableBuilt.builder().at(at(0)).build(),
            (it, n) ->
                ImmutableBuilt.builder().at(it.at().plusSeconds(n)).addNumbers(n, 1).build()),
        of(
            Greeted.class,
            () -> new Greeted("", 0),
            (it, n) -> new Greeted("" + n, it.getTimes() + 1)),
        of(
            Review.class,
            () -> new Review(0, at(0), new Amount()),
            (it, n) -> new Review(n, at(n), it.getAmount().plus(n))),
        of(
            Counted.class,
            Counted::new,
            (it, n) -> {
              it.setTotal(it.getTotal() + n);
              return it;
            }),
        of(
            Factory.class,
            () -> Factory.of(0, ""),
            (it, n) -> Factory.of(it.getTotal() + n, "" + n)),
        of(
            Evicting.class,
            Evicting::new,
            (it, n) -> {
              it.last.add(n);
              return it;
            }),
        of(
                Cached.class,
                Cached::new,
                (it, n) -> {
                  it.total += n;
                  it.cache.replace(0, 9, "" + n);
                  return it;
                })
            .with(new SimpleModule().setMixInAnnotation(Cached.class, WithoutCache.class)),
        of(
                Warm.class,
                () -> new Warm(Celsius.read("0")),
                (it, n) -> new Warm(new Celsius(n, it.value().tenths % 10 + 1)))
            .with(new AppModules()),
        of(
                GuavaList.class,
                () -> new GuavaList(ImmutableList.of()),
                (it, n) -> new GuavaList(ImmutableList.of(payment(n), new Cash(it.all().size()))))
            .with(new GuavaModule()),
        of(
                GuavaMaps.class,
                () -> new GuavaMaps(ImmutableMap.of(), ImmutableListMultimap.of()),
                (it, n) ->
                    new GuavaMaps(
                        ImmutableMap.of("z", new Line("", n), "a", new Line("" + it.all(), n)),
                        ImmutableListMultimap.of("z", n, "z", 1)))
            .with(new GuavaModule()),
        new Sample<>(
                GuavaCounts.class,
                () -> new GuavaCounts(HashMultiset.create()),
                (it, n) -> {
                  it.counts().add("a");
                  it.counts().setCount("a", n % 4);
                  return it;
                },
                it -> "" + it.counts().count("a"))
            .with(new GuavaModule()),
        of(
                GuavaReversed.class,
                () -> new GuavaReversed(ImmutableSortedSet.<Integer>reverseOrder().build()),
                (it, n) ->
                    new GuavaReversed(
                        ImmutableSortedSet.<Integer>orderedBy(it.best().comparator()::compare)
                            .add(n, n + 1)
                            .build()))
            .with(new GuavaModule()),
        of(
                VavrList.class,
                () -> new VavrList(io.vavr.collection.List.empty(), Option.none()),
                (it, n) ->
                    new VavrList(
                        it.all().prepend(payment(n)).take(4),
                        Option.when(n % 2 == 0, new Line("", n))))
            .with(new VavrModule()),
        of(
                VavrMap.class,
                () -> new VavrMap(HashMap.empty(), HashSet.empty()),
                (it, n) ->
                    new VavrMap(
                        it.all().put("" + n % 3, new Amount().plus(n)), it.tags().add("" + n % 5)))
            .with(new VavrModule()),
        of(
                VavrOrdered.class,
                () -> new VavrOrdered(LinkedHashMap.empty()),
                (it, n) -> new VavrOrdered(it.all().remove("" + n % 5).put("" + n % 5, n)))
            .with(new VavrModule()),
        of(
                VavrSorted.class,
                () -> new VavrSorted(TreeSet.empty()),
                (it, n) -> new VavrSorted(it.least().add(n).takeRight(3)))
            .with(new VavrModule()),
        of(
                VavrReversed.class,
                () -> new VavrReversed(TreeSet.empty(Comparator.<Integer>reverseOrder())),
                (it, n) -> new VavrReversed(it.best().add(n).take(1)))
            .with(new VavrModule()),
        new Sample<>(
                Persistent.class,
                () -> new Persistent(TreePVector.empty(), HashTreePMap.empty()),
                (it, n) ->
                    new Persistent(shortened(it.last().plus(n)), it.all().plus("" + n % 3, n)),
                it -> it.last() + "" + new TreeMap<>(it.all()))
            .with(new AppModules()),
        of(
                Stacked.class,
                () -> new Stacked(ConsPStack.empty()),
                (it, n) -> new Stacked(shortened(it.last().plus(n))))
            .with(new AppModules()),
        of(
                Priced.class,
                () -> new Priced(Money.parse("EUR 0")),
                (it, n) -> new Priced(it.price().plusMinor(n)))
            .with(new AppModules()),
        of(
                Measured.class,
                () -> new Measured(Reading.getDefaultInstance()),
                (it, n) ->
                    new Measured(
                        Reading.newBuilder()
                            .setWatts(it.reading().getWatts() + n)
                            .addEarlier(n)
                            .build()))
            .with(new AppModules()));
  }

  private static PSequence<Integer> shortened(PSequence<Integer> numbers) {
    return numbers.size() > 3 ? numbers.minus(1) : numbers;
  }
}
