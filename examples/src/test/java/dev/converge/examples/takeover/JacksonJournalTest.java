package dev.converge.examples.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.cli.JsonMigration;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.migration.OldEvent;
import dev.converge.pekko.migration.OldPayload;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads what the stock Jackson serializers write, without an adapter. */
class JacksonJournalTest {
  sealed interface Event {}

  record Paid(
      BigDecimal amount, double rate, long count, Instant at, UUID id, Optional<String> note)
      implements Event {}

  @JsonTypeName("scan")
  static final class Scanned implements Event {
    private final byte[] image;
    private final Duration took;

    Scanned(byte[] image, Duration took) {
      this.image = image;
      this.took = took;
    }

    @Override
    public String toString() {
      return image.length + " bytes in " + took;
    }
  }

  enum Closed implements Event {
    INSTANCE
  }

  record Note(String text) implements Event {}

  private abstract static class Counting<E> extends ReplicatedEntity<Note, E, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<E> onCommand(Integer state, Note command) {
      return Effect.none();
    }

    @Override
    public Integer onEvent(Integer state, E event, EventContext context) {
      return state + 1;
    }
  }

  private static final JsonMigration<Event> EVENTS =
      new JsonMigration<>(HostedType.of(EntityType.of("events", () -> new Counting<Event>() {})));
  private static final JsonMigration<Note> NOTES =
      new JsonMigration<>(HostedType.of(EntityType.of("notes", () -> new Counting<Note>() {})));
  private static final JsonMigration<OldCart.Event> CARTS =
      new JsonMigration<>(
          HostedType.of(EntityType.of("carts", () -> new Counting<OldCart.Event>() {})));

  private static Object read(JsonMigration<?> migration, OldPayload payload) {
    return migration.event(new OldEvent("a|1", 1, 0, payload)).orElseThrow();
  }

  private static OldPayload json(String manifest, String text) {
    return new OldPayload(31, manifest, text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"jackson-json", "jackson-cbor"})
  void eventsArriveUnchanged(String format) {
    String binding =
        "pekko.actor.serialization-bindings { \"%s\" = %s }"
            .formatted(Event.class.getName(), format);
    ActorTestKit kit = ActorTestKit.create("old", ConfigFactory.parseString(binding));
    try {
      Paid paid =
          new Paid(
              new BigDecimal("2.50"),
              0.1,
              1L << 40,
              Instant.ofEpochSecond(5, 7),
              new UUID(1, 2),
              Optional.empty());
      Scanned compressed = new Scanned(new byte[40_000], Duration.ofMillis(3));
      for (Event event : List.of(paid, compressed, Closed.INSTANCE, new Note("tea"))) {
        Serializer serializer = SerializationExtension.get(kit.system()).findSerializerFor(event);
        var payload =
            new OldPayload(
                serializer.identifier(),
                Serializers.manifestFor(serializer, event),
                serializer.toBinary(event));
        assertThat(read(EVENTS, payload)).hasSameClassAs(event).hasToString(event.toString());
      }
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void aClassMayHaveMovedOrNameItself() {
    assertThat(read(EVENTS, json("old.Shop$Note#1", "{'text':'a'}"))).isEqualTo(new Note("a"));
    assertThat(read(NOTES, json("old.Note", "{'text':'a'}"))).isEqualTo(new Note("a"));
    assertThat(read(CARTS, json("old.Gone", "{'event':'removed','item':'a'}")))
        .isEqualTo(new OldCart.Removed("a"));
  }

  @Test
  void anotherClassVersionOrPropertyIsRefused() {
    for (JsonMigration<?> migration : List.of(EVENTS, NOTES)) {
      for (OldPayload payload :
          List.of(
              json("old.Memo", "{'text':'a'}"),
              json("old.Note#2", "{'text':'a'}"),
              json("old.Note", "{'words':'a'}"))) {
        assertThatThrownBy(() -> read(migration, payload))
            .hasMessageContainingAll(payload.manifest(), "MigrationAdapter");
      }
    }
  }
}
