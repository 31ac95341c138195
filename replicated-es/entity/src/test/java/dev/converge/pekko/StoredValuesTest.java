package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.WireException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Values on their way through events and checkpoints. */
class StoredValuesTest {
  record Sku(String code) {}

  record Cell(int row, Optional<String> column) {}

  sealed interface Place {
    record Shelf(int number) implements Place {}

    record Bin(String name) implements Place {}
  }

  @SuppressWarnings("unchecked") // a record's class is that of all its values
  private static <T extends Record> StateCodec<T> codec(T state) {
    return StateCodec.cbor((Class<T>) state.getClass());
  }

  private static <T extends Record> T throughCheckpoint(T state) {
    StateCodec<T> codec = StoredStates.current(codec(state));
    return codec.decode(codec.encode(state));
  }

  @SuppressWarnings("unchecked") // as above
  private static <T extends Record> T throughEvent(T event) {
    EventCodec<T> codec = EventCodec.cbor((Class<T>) event.getClass());
    return codec.decode(codec.encode(event));
  }

  private static <A extends Record, B extends Record> B converted(A old, B empty) {
    return StoredStates.converting(codec(empty), () -> empty).decode(codec(old).encode(old));
  }

  private static LinkedHashSet<String> names(String... names) {
    return new LinkedHashSet<>(List.of(names));
  }

  @Test
  void linked_sets_and_maps_keep_their_order() {
    record Declared(LinkedHashSet<String> waiting, LinkedHashMap<String, Integer> seats) {}
    LinkedHashMap<String, Integer> seats = new LinkedHashMap<>();
    seats.put("zoe", 1);
    seats.put("ada", 2);
    Declared declared = new Declared(names("zoe", "g00", "ada"), seats);
    Declared forDevices = codec(declared).decode(codec(declared).encode(declared));
    for (Declared back : List.of(throughCheckpoint(declared), throughEvent(declared), forDevices)) {
      assertThat(back.waiting()).containsExactly("zoe", "g00", "ada");
      assertThat(back.seats().keySet()).containsExactly("zoe", "ada");
    }

    record Hidden(Set<String> waiting, Map<String, Integer> seats) {}
    Hidden hidden =
        new Hidden(
            Collections.unmodifiableSet(declared.waiting()), Collections.unmodifiableMap(seats));
    for (Hidden back : List.of(throughCheckpoint(hidden), throughEvent(hidden))) {
      assertThat(back.waiting()).containsExactly("zoe", "g00", "ada");
      assertThat(back.seats().keySet()).containsExactly("zoe", "ada");
    }
  }

  @Test
  void equal_states_have_equal_hashes_in_any_order() {
    record Stock(LinkedHashSet<String> names, Map<Sku, Integer> counts) {}
    Map<Sku, Integer> forward = new LinkedHashMap<>();
    Map<Sku, Integer> backward = new LinkedHashMap<>();
    List.of("a", "b").forEach(code -> forward.put(new Sku(code), 1));
    List.of("b", "a").forEach(code -> backward.put(new Sku(code), 1));
    Stock one = new Stock(names("x", "y"), forward);
    Stock other = new Stock(names("y", "x"), backward);

    assertThat(StoredStates.canonical(codec(one), one))
        .isEqualTo(StoredStates.canonical(codec(one), other));
  }

  @Test
  void records_and_sealed_types_as_map_keys_come_back_equal() {
    record Keyed(Map<Sku, Integer> skus, Map<Cell, String> cells, Map<Place, Long> places) {}
    Keyed keyed =
        new Keyed(
            Map.of(new Sku("tea"), 1, new Sku("Sku[code=odd]"), 2, new Sku(""), 3),
            Map.of(new Cell(1, Optional.of("a")), "x", new Cell(2, Optional.empty()), "y"),
            Map.of(new Place.Shelf(1), 1L, new Place.Bin("b"), 2L));

    assertThat(throughEvent(keyed)).isEqualTo(keyed);
    assertThat(throughCheckpoint(keyed)).isEqualTo(keyed);
  }

  record Day(int year, int number) {
    @SuppressWarnings("unused") // by Jackson
    static Day valueOf(String text) {
      return new Day(Integer.parseInt(text.substring(0, 4)), Integer.parseInt(text.substring(5)));
    }

    @Override
    public String toString() {
      return year + "/" + number;
    }
  }

  @Test
  void keys_that_earlier_releases_stored_are_read() {
    record Texts(Map<String, Integer> skus, Map<String, Integer> days) {}
    record Keyed(Map<Sku, Integer> skus, Map<Day, Integer> days) {}
    byte[] stored =
        EventCodec.cbor(Texts.class)
            .encode(new Texts(Map.of("Sku[code=tea]", 1), Map.of("2027/5", 2)));

    Keyed read = EventCodec.cbor(Keyed.class).decode(stored);

    assertThat(read).isEqualTo(new Keyed(Map.of(new Sku("tea"), 1), Map.of(new Day(2027, 5), 2)));
    assertThat(EventCodec.cbor(Texts.class).decode(EventCodec.cbor(Keyed.class).encode(read)))
        .isEqualTo(new Texts(Map.of("tea", 1), Map.of("2027/5", 2)));
  }

  @Test
  void a_state_that_would_come_back_in_another_order_gets_no_checkpoint() {
    record Ranking(SortedSet<Integer> scores) {}
    SortedSet<Integer> highestFirst = new TreeSet<>(Comparator.reverseOrder());
    highestFirst.addAll(List.of(1, 2));

    assertThatThrownBy(() -> throughCheckpoint(new Ranking(highestFirst)))
        .isInstanceOf(WireException.class)
        .hasMessageContainingAll("Ranking", "comparator");
  }

  sealed interface Measured {
    record Numbers(BigDecimal price, double nan, double zero, float tenth) implements Measured {}
  }

  @Test
  void numbers_keep_their_scale_and_sign_also_through_upcasters_and_conversions() {
    var numbers = new Measured.Numbers(new BigDecimal("10.00"), Double.NaN, -0.0, 0.1f);
    EventCodec<Measured> events = EventCodec.cbor(Measured.class);

    assertThat(events.decode(events.encode(numbers))).isEqualTo(numbers);
    assertThat(events.decode(Upcaster.json(json -> json).upcast(events.encode(numbers))))
        .isEqualTo(numbers);
    assertThat(throughCheckpoint(numbers)).isEqualTo(numbers);
    assertThat(converted(numbers, numbers)).isEqualTo(numbers);
  }

  @Test
  void a_stored_decimal_is_not_truncated_to_a_whole_number() {
    record Decimal(BigDecimal amount) {}
    record Whole(long amount) {}

    assertThatThrownBy(() -> converted(new Decimal(new BigDecimal("1.5")), new Whole(0)))
        .isInstanceOf(WireException.class);
  }

  @Test
  void nested_new_components_come_from_the_empty_state_and_removed_map_entries_do_not() {
    record OldLimits(int daily) {}
    record Old(OldLimits limits, Map<String, Integer> rates) {}
    record Limits(int daily, BigDecimal fee) {}
    record New(Limits limits, Map<String, Integer> rates) {}
    Old old = new Old(new OldLimits(7), Map.of());
    New empty = new New(new Limits(1, BigDecimal.TEN), Map.of("base", 1));

    assertThat(converted(old, empty)).isEqualTo(new New(new Limits(7, BigDecimal.TEN), Map.of()));
    assertThatThrownBy(() -> StoredStates.current(codec(empty)).decode(codec(old).encode(old)))
        .hasMessageContaining("components differ");
  }

  @Test
  void a_new_component_of_a_list_element_is_empty_if_optional_and_never_null() {
    record Old(List<Sku> lines) {}
    record Noted(String code, Optional<String> note) {}
    record WithNotes(List<Noted> lines) {}
    record Priced(String code, BigDecimal price) {}
    record WithPrices(List<Priced> lines) {}
    Old old = new Old(List.of(new Sku("tea")));

    assertThat(converted(old, new WithNotes(List.of())).lines())
        .containsExactly(new Noted("tea", Optional.empty()));
    assertThatThrownBy(() -> converted(old, new WithPrices(List.of())))
        .hasMessageContaining("lines[].price");
  }

  record Computed(long cents) {
    public boolean isLarge() {
      return cents > 100;
    }
  }

  @Test
  void only_properties_that_the_class_does_not_account_for_are_reported_as_skipped() {
    record Tipped(long cents, long tip) {}
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Lenient(long cents) {}
    @JsonIgnoreProperties("tip")
    record Dropped(long cents) {}
    byte[] tipped = EventCodec.cbor(Tipped.class).encode(new Tipped(1, 2));
    EventCodec<Computed> computed = EventCodec.cbor(Computed.class);
    List<String> skipped = new ArrayList<>();

    EventCodec.cbor(Lenient.class).decode(tipped, skipped::add);
    EventCodec.cbor(Dropped.class).decode(tipped, skipped::add);
    computed.decode(computed.encode(new Computed(1)), skipped::add);

    assertThat(skipped).containsExactly("Lenient.tip");
  }
}
