package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.meter.MeterProtos.Reading;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.WireException;
import dev.converge.languages.JavaSamples.Line;
import dev.converge.languages.JavaSamples.VavrList;
import dev.converge.node.entity.HostedType;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import io.vavr.collection.List;
import io.vavr.control.Option;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.Test;

/** Actor types with no line for serialization besides those of application.conf. */
class ActorSerializersTest {
  /** Stands for the serializers that applications write for protobuf. */
  public static final class OwnSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 4711;
    }

    @Override
    public String manifest(Object value) {
      return value instanceof Reading ? "R" : "N";
    }

    @Override
    public byte[] toBinary(Object value) {
      return value instanceof Reading reading
          ? reading.toByteArray()
          : ((Noted) value).text().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      try {
        return manifest.equals("R")
            ? Reading.parseFrom(bytes)
            : new Noted(new String(bytes, StandardCharsets.UTF_8));
      } catch (IOException e) {
        throw new IllegalArgumentException(e);
      }
    }
  }

  record Noted(String text) {}

  abstract static class Actor<E, S> extends ReplicatedEventSourcedBehavior<Line, E, S> {
    private final S empty;
    private final Function<Line, E> event;
    private final BiFunction<S, E, S> handler;

    Actor(
        ReplicationContext context, S empty, Function<Line, E> event, BiFunction<S, E, S> handler) {
      super(context);
      this.empty = empty;
      this.event = event;
      this.handler = handler;
    }

    @Override
    public S emptyState() {
      return empty;
    }

    @Override
    protected CommandHandler<Line, E, S> commandHandler() {
      return (state, line) -> Effect().persist(event.apply(line));
    }

    @Override
    protected EventHandler<S, E> eventHandler() {
      return EventHandler.of(handler::apply);
    }
  }

  private static Reading reading(long watts) {
    return Reading.newBuilder().setWatts(watts).build();
  }

  private static final EntityType<Line, Reading, Reading> PROTOBUF =
      ReplicatedEventSourcing.<Line, Reading, Reading>actorType(
              "protobuf",
              context ->
                  new Actor<Reading, Reading>(
                      context,
                      reading(0),
                      line -> reading(line.count()),
                      (sum, it) -> reading(sum.getWatts() + it.getWatts())) {})
          .withStates();

  private static final EntityType<Line, VavrList, VavrList> VAVR =
      ReplicatedEventSourcing.<Line, VavrList, VavrList>actorType(
              "vavr",
              context ->
                  new Actor<VavrList, VavrList>(
                      context,
                      new VavrList(List.empty(), Option.none()),
                      line -> new VavrList(List.empty(), Option.of(line)),
                      (old, it) -> it) {})
          .withStates();

  private static final EntityType<Line, LanguageEvent, Integer> OPEN =
      ReplicatedEventSourcing.actorType(
          "open",
          context ->
              new Actor<LanguageEvent, Integer>(
                  context,
                  0,
                  line -> new Spoken(line.count()),
                  (sum, it) -> sum + ((Spoken) it).words) {});

  /** A class that Jackson reads only with the settings of Pekko, and that no supertype lists. */
  static final class Spoken implements LanguageEvent {
    private final int words;

    @com.fasterxml.jackson.annotation.JsonCreator
    Spoken(@com.fasterxml.jackson.annotation.JsonProperty("words") int words) {
      this.words = words;
    }
  }

  @Test
  void a_node_uses_the_bindings_and_the_modules_of_the_configuration() {
    try (ClusterTestKit cluster =
        ClusterTestKit.builder(2)
            .configure(node -> node.serve(PROTOBUF).serve(VAVR).host(OPEN))
            .start()) {
      for (EntityType<Line, ?, ?> type : java.util.List.of(PROTOBUF, VAVR, OPEN)) {
        for (var node : cluster.nodes()) {
          node.entities().get(type, "a").run(new Line("tea", 21)).toCompletableFuture().join();
        }
      }
      cluster.restart(2);
      cluster.awaitConverged();
      assertThat(state(cluster, PROTOBUF).getWatts()).isEqualTo(42);
      assertThat(state(cluster, OPEN)).isEqualTo(42);
      assertThat(HostedType.of(VAVR).state(state(cluster, VAVR)))
          .hasToString("{\"all\":[],\"last\":{\"sku\":\"tea\",\"count\":21}}");
      assertThat(cluster.node(2).entities().warnings())
          .noneMatch(it -> it.contains("cannot be stored"));
    }
  }

  private static <S> S state(ClusterTestKit cluster, EntityType<Line, ?, S> type) {
    return cluster.node(2).entities().get(type, "a").get().toCompletableFuture().join().state();
  }

  @Test
  void events_and_snapshots_of_a_serializer_have_the_specified_bytes() {
    byte[] golden = HexFormat.of().parseHex("84" + "664070656b6b6f" + "191267" + "6152" + "42082a");
    assertThat(PROTOBUF.events().encode(reading(42))).isEqualTo(golden);
    assertThat(PROTOBUF.events().decode(golden)).isEqualTo(reading(42));
    var snapshots = StoredStates.current(PROTOBUF.states());
    assertThat(snapshots.encode(reading(42))).isEqualTo(golden);
    assertThat(snapshots.decode(golden)).isEqualTo(reading(42));
    assertThat(StoredStates.converting(PROTOBUF.states(), () -> reading(0)).decode(golden))
        .isEqualTo(reading(42));
    assertThat(StoredStates.canonical(PROTOBUF.states(), reading(1)))
        .isNotEqualTo(StoredStates.canonical(PROTOBUF.states(), reading(2)));
    EntityTestKit.of(PROTOBUF, "a").at("a").run(new Line("", 1));
  }

  @Test
  void stored_bytes_cannot_choose_java_serialization_or_another_class() {
    for (String hex : java.util.List.of("84664070656b6b6f016040", "84664070656b6b6f191267614e40")) {
      assertThatThrownBy(() -> PROTOBUF.events().decode(HexFormat.of().parseHex(hex)))
          .isInstanceOf(WireException.class);
    }
  }

  @Test
  void a_type_whose_serializer_would_be_bypassed_is_refused_until_it_names_its_codec() {
    EntityType<Line, Noted, String> type =
        ReplicatedEventSourcing.actorType(
            "noted",
            context ->
                new Actor<Noted, String>(
                    context, "", it -> new Noted(it.sku()), (old, it) -> it.text()) {});
    assertThat(type.events().encode(new Noted("a")))
        .isEqualTo(EventCodec.cbor(Noted.class).encode(new Noted("a")));
    assertThatThrownBy(() -> StorableTypes.check(type))
        .hasMessageContainingAll("'own'", "withEvents", "EventCodec.cbor");
    assertThat(StorableTypes.check(type.withEvents(EventCodec.cbor(Noted.class)))).isEmpty();

    EntityType<Line, String, Noted> ofStates =
        ReplicatedEventSourcing.actorType(
            "noting",
            context ->
                new Actor<String, Noted>(
                    context, new Noted(""), Line::sku, (old, it) -> new Noted(it)) {});
    assertThatThrownBy(() -> StorableTypes.check(ofStates.withStates()))
        .hasMessageContainingAll("'own'", "withStates");
    assertThat(StorableTypes.check(ofStates.withStates(Noted.class))).isEmpty();
  }

  @Test
  void a_node_takes_the_serializers_of_a_system_that_was_configured_in_code() {
    EntityType<Line, JavaSamples.Warm, String> type =
        ReplicatedEventSourcing.actorType(
            "warm",
            context ->
                new Actor<JavaSamples.Warm, String>(
                    context,
                    "",
                    it -> new JavaSamples.Warm(JavaSamples.Celsius.read(it.sku())),
                    (old, it) -> "" + it.value()) {});
    assertThatThrownBy(() -> StorableTypes.check(type)).hasMessageContaining("Celsius");
    String modules =
        "pekko.serialization.jackson.jackson-modules = [" + AppModules.class.getName() + "]";
    ActorSystem system =
        ActorSystem.create("own", ConfigFactory.load(ConfigFactory.parseString(modules)));
    try (ClusterTestKit cluster =
        ClusterTestKit.builder(1)
            .configure(node -> node.serve(type).serializersOf(system))
            .start()) {
      var answer = cluster.node(1).entities().get(type, "a").run(new Line("215", 0));
      assertThat(answer.toCompletableFuture().join().state()).isEqualTo("215");
    } finally {
      system.terminate();
    }
  }
}
