package dev.converge.node.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.DisableWinsFlag;
import dev.converge.crdt.EnableWinsFlag;
import dev.converge.crdt.GSet;
import dev.converge.crdt.LWWMap;
import dev.converge.crdt.LWWRegister;
import dev.converge.crdt.MVRegister;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.PNCounter;
import dev.converge.crdt.RWSet;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.builtin.Value;
import dev.converge.entity.internal.builtin.ValueOperation;
import dev.converge.entity.internal.builtin.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * The {@code value} entity and the CRDT library implement the same semantics independently. Both
 * run the same random histories on three replicas, and must show the same value after every step.
 */
class ValueMatchesCrdtTest {
  private static final long SEED = Long.getLong("converge.seed", 20_261_226L);
  private static final int HISTORIES = Integer.getInteger("converge.histories", 100);
  private static final int STEPS = 30;
  private static final List<String> REPLICAS = List.of("a", "b", "c");

  /** Few elements, so that concurrent operations often meet. */
  private static final List<String> ELEMENTS = List.of("x", "y");

  /**
   * One operation.
   *
   * @param isPositive whether it adds, enables or increments, rather than the opposite
   */
  private record Step(ReplicaId replica, long millis, boolean isPositive, String element) {
    String onSet() {
      return "'%s','element':'%s'".formatted(isPositive ? "add" : "remove", element);
    }

    String onFlag() {
      return isPositive ? "'enable'" : "'disable'";
    }

    /** Returns one of four values, so that concurrent writes are sometimes equal. */
    String value() {
      return element + isPositive;
    }

    String onRegister() {
      return "'set','value':'" + value() + "'";
    }
  }

  @Test
  void grow_only_sets_agree() {
    compare(
        "gset",
        step -> "'add','element':'" + step.value() + "'",
        GSet.<String>empty(),
        (set, step) -> set.add(step.value()),
        set -> new TreeSet<>(set.elements()).toString());
  }

  @Test
  void add_wins_sets_agree() {
    compare(
        "orset",
        Step::onSet,
        ORSet.<String>empty(),
        (set, step) ->
            step.isPositive()
                ? set.add(step.replica(), step.element())
                : set.remove(step.element()),
        set -> new TreeSet<>(set.elements()).toString());
  }

  @Test
  void remove_wins_sets_agree() {
    compare(
        "rwset",
        Step::onSet,
        RWSet.<String>empty(),
        (set, step) ->
            step.isPositive()
                ? set.add(step.replica(), step.element())
                : set.remove(step.replica(), step.element()),
        set -> new TreeSet<>(set.elements()).toString());
  }

  @Test
  void enable_wins_flags_agree() {
    compare(
        "ewflag",
        Step::onFlag,
        EnableWinsFlag.empty(),
        (flag, step) -> step.isPositive() ? flag.enable(step.replica()) : flag.disable(),
        flag -> String.valueOf(flag.isEnabled()));
  }

  @Test
  void disable_wins_flags_agree() {
    compare(
        "dwflag",
        Step::onFlag,
        DisableWinsFlag.empty(),
        (flag, step) ->
            step.isPositive() ? flag.enable(step.replica()) : flag.disable(step.replica()),
        flag -> String.valueOf(flag.isEnabled()));
  }

  @Test
  void multi_value_registers_agree() {
    compare(
        "mvregister",
        Step::onRegister,
        MVRegister.<String>empty(),
        (register, step) -> register.set(step.replica(), step.value()),
        register -> new TreeSet<>(register.values()).toString());
  }

  @Test
  void last_writer_wins_registers_agree() {
    compare(
        "lwwregister",
        Step::onRegister,
        LWWRegister.<String>empty(),
        (register, step) ->
            register.set(step.replica(), new HybridTimestamp(step.millis(), 0), step.value()),
        register -> register.value().orElse("unwritten"));
  }

  @Test
  void counters_agree() {
    compare(
        "pncounter",
        step -> step.isPositive() ? "'increment','by':3" : "'decrement','by':2",
        PNCounter.empty(),
        (counter, step) ->
            step.isPositive()
                ? counter.increment(step.replica(), 3)
                : counter.decrement(step.replica(), 2),
        counter -> counter.value().toString());
  }

  /** The one difference. Stored histories depend on both results, so neither can change. */
  @Test
  void a_later_remove_beats_a_concurrent_put_only_in_the_entity() {
    String onField = "{'command':'do','type':'lwwmap','field':'k','op':";
    var a = new JsonRig<>("a", new ValueType());
    var b = new JsonRig<>("b", new ValueType());
    a.run(1, onField + "'put','value':'x'}");
    assertThat(a.meet(b, "value")).isEqualTo("{'k':'x'}");
    b.run(2, onField + "'put','value':'z'}");
    a.run(3, onField + "'remove'}");
    assertThat(a.meet(b, "value")).isEqualTo("{}");

    LWWMap<String, String> map = LWWMap.empty();
    map = map.merge(map.put(ReplicaId.of("a"), new HybridTimestamp(1, 0), "k", "x"));
    LWWMap<String, String> put = map.put(ReplicaId.of("b"), new HybridTimestamp(2, 0), "k", "z");
    assertThat(map.merge(put).merge(map.remove("k")).get("k")).contains("z");
  }

  /**
   * Runs the histories of one type.
   *
   * @param operation the step as the {@code op} field of a command, with the fields that follow it
   * @param delta the step as a delta of the CRDT
   * @param shown the CRDT's value in the format of {@link #text}
   */
  private static <T extends Crdt<T>> void compare(
      String type,
      Function<Step, String> operation,
      T empty,
      BiFunction<T, Step, T> delta,
      Function<T, String> shown) {
    for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
      Random random = new Random(seed);
      List<JsonRig<ValueOperation, ValueOperation, Value.State>> entities = new ArrayList<>();
      List<T> crdts = new ArrayList<>();
      for (String name : REPLICAS) {
        entities.add(new JsonRig<>(name, new ValueType()));
        crdts.add(empty);
      }
      List<String> history = new ArrayList<>();
      for (int millis = 1; millis <= STEPS; millis++) {
        int at = random.nextInt(REPLICAS.size());
        int from = random.nextInt(REPLICAS.size());
        var entity = entities.get(at);
        T crdt = crdts.get(at);
        if (from != at && random.nextInt(4) > 0) {
          history.add(REPLICAS.get(at) + " pulls from " + REPLICAS.get(from));
          entity.rig.pull(entities.get(from).rig);
          crdt = crdt.merge(crdts.get(from));
        } else {
          Step step =
              new Step(
                  ReplicaId.of(REPLICAS.get(at)),
                  millis,
                  random.nextBoolean(),
                  ELEMENTS.get(random.nextInt(ELEMENTS.size())));
          String op = operation.apply(step);
          history.add(REPLICAS.get(at) + " runs " + op);
          entity.run(millis, "{'command':'do','type':'" + type + "','op':" + op + "}");
          crdt = crdt.merge(delta.apply(crdt, step));
        }
        crdts.set(at, crdt);
        // An entity has no type, and so no value, before its first event.
        boolean isUnwritten = entity.rig.state().type().isEmpty();
        assertThat(isUnwritten ? shown.apply(empty) : text(entity.shown().path("value")))
            .as(
                "%s after %s; replay with -Dtest=ValueMatchesCrdtTest -Dconverge.seed=%d",
                type, history, seed)
            .isEqualTo(shown.apply(crdt));
      }
    }
  }

  /** Formats a value, with the elements of an array in sorted order. */
  private static String text(JsonNode value) {
    if (!value.isArray()) {
      return value.asText();
    }
    List<String> elements = new ArrayList<>();
    value.forEach(element -> elements.add(element.asText()));
    return elements.stream().sorted().toList().toString();
  }
}
