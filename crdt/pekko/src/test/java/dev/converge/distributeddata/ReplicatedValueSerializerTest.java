package dev.converge.distributeddata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.GCounter;
import dev.converge.crdt.ORMap;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.Codecs;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.Text;
import java.io.NotSerializableException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ReplicatedValueSerializerTest {
  private static final ReplicaId N1 = ReplicaId.of("n1");

  /** Written once; it is read for ever. */
  private static final String STORED =
      "c67601000d6f727365743c737472696e673e01026e3100020001020000000305726564677265656e0002000200";

  private static ActorSystem system;
  private static Serialization serialization;

  @BeforeAll
  static void begin() {
    system = ActorSystem.create("forms");
    serialization = SerializationExtension.get(system);
  }

  @AfterAll
  static void end() throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static ReplicatedValue<ORSet<String>> tags() {
    ORSet<String> set = ORSet.empty();
    set = set.merge(set.add(N1, "red"));
    return ReplicatedValue.of(set.merge(set.add(N1, "green")), Codecs.orSet(Codecs.string()));
  }

  @Test
  void what_was_stored_is_read() {
    assertThat(HexFormat.of().formatHex(serialization.serialize(tags()).get())).isEqualTo(STORED);
    Object read =
        serialization.deserialize(HexFormat.of().parseHex(STORED), 170_523, "orset<string>").get();
    assertThat(read).isEqualTo(tags());
  }

  @Test
  void a_delta_goes_as_it_is_and_not_with_the_value() {
    ReplicatedValue<ORSet<String>> changed = tags().update(set -> set.add(N1, "blue"));
    ReplicatedValue<ORSet<String>> delta = changed.deltaData().orElseThrow();
    assertThat(delta.value().elements()).containsExactly("blue");
    assertThat(changed.resetDelta().deltaData()).isEmpty();
    assertThat(tags().mergeDeltaData(delta)).isEqualTo(changed);
    assertThat(delta.zero().mergeDeltaData(delta)).isEqualTo(delta);
    assertThat(serialization.serialize(changed).get())
        .isEqualTo(serialization.serialize(changed.resetDelta()).get());
  }

  @Test
  void a_chain_of_operations_is_sent_as_one_delta() {
    ReplicatedValue<ORSet<String>> changed =
        tags().update(set -> set.without("red").with(N1, "blue"));
    ReplicatedValue<ORSet<String>> delta = changed.deltaData().orElseThrow();
    assertThat(delta.value()).containsExactly("blue");
    assertThat(tags().mergeDeltaData(delta).value()).containsExactlyInAnyOrder("green", "blue");
  }

  /** Every type that Codecs can make is found by its name. */
  @Test
  void all_codecs_are_known_by_name() {
    List<CrdtCodec<?>> all =
        List.of(
            Codecs.gCounter(),
            Codecs.pnCounter(),
            Codecs.boundedCounter(),
            Codecs.gSet(Codecs.uuid()),
            Codecs.lwwRegister(Codecs.int64()),
            Codecs.orSet(Codecs.any()),
            Codecs.causalGSet(Codecs.bytes()),
            Codecs.causalGCounter(),
            Codecs.causalPNCounter(),
            Codecs.causalLwwRegister(Codecs.bool()),
            Codecs.rwSet(Codecs.int32()),
            Codecs.lwwElementSet(Codecs.integer()),
            Codecs.mvRegister(Codecs.float64()),
            Codecs.enableWinsFlag(),
            Codecs.disableWinsFlag(),
            Codecs.lwwMap(Codecs.string(), Codecs.int64()),
            Codecs.orMap(Codecs.string(), Codecs.orMap(Codecs.int64(), Codecs.orSet(Codecs.any()))),
            Codecs.variant(Codecs.any()),
            RGA.codec(Codecs.string()),
            Text.codec());
    for (CrdtCodec<?> codec : all) {
      CrdtCodec<?> found = CodecRegistry.get(system).find(codec.name());
      assertThat(found).as(codec.name()).isNotNull().hasToString(codec.name());
    }
  }

  @Test
  void names_of_nothing_are_refused_with_what_to_do() {
    for (String name :
        List.of(
            "",
            "orset",
            "orset<>",
            "orset<string",
            "orset<string,long>",
            "ormap<string,gcounter>")) {
      assertThatThrownBy(() -> serialization.deserialize(new byte[0], 170_523, name).get())
          .as(name)
          .isInstanceOf(NotSerializableException.class)
          .hasMessageContaining("CodecRegistry");
    }
    String deep = "ormap<string,".repeat(10_000) + "orset<string>" + ">".repeat(10_000);
    assertThatThrownBy(() -> serialization.deserialize(new byte[0], 170_523, deep).get())
        .isInstanceOf(NotSerializableException.class);
    assertThatThrownBy(() -> serialization.deserialize(new byte[9], 170_523, "gcounter").get())
        .isInstanceOf(NotSerializableException.class);
  }

  @Test
  void values_in_values_come_back() {
    ORMap<String, ORSet<String>> map = ORMap.empty(ORSet.type());
    map = map.merge(map.update("a", set -> set.add(N1, "x")));
    assertComesBack(map, Codecs.orMap(Codecs.string(), Codecs.orSet(Codecs.string())));
    assertComesBack(GCounter.empty().increment(N1, 5), Codecs.gCounter());
  }

  private static <V extends Crdt<V>> void assertComesBack(V value, CrdtCodec<V> codec) {
    ReplicatedValue<V> replicated = ReplicatedValue.of(value, codec);
    byte[] bytes = serialization.serialize(replicated).get();
    assertThat(serialization.deserialize(bytes, 170_523, codec.name()).get()).isEqualTo(replicated);
  }
}
