package dev.converge.replica.journal.row;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The stored bytes of ordinary actors' events and snapshots. */
class SerializedTest {
  /** The string "tea" with the metadata 7L. */
  private static final String FIXTURE = "000000140003746561" + "000000120008" + "0700000000000000";

  private static ActorSystem system;
  private static Serialization serialization;

  @BeforeAll
  static void start() {
    system = ActorSystem.create("serialized");
    serialization = SerializationExtension.get(system);
  }

  @AfterAll
  static void stop() {
    system.terminate();
  }

  @Test
  void a_value_without_metadata_is_only_what_its_serializer_wrote() {
    Serialized stored = Serialized.of(serialization, "tea", null);

    assertThat(stored.serializer()).isEqualTo(20);
    assertThat(stored.manifest()).isEmpty();
    assertThat(stored.bytes()).isEqualTo("tea".getBytes(UTF_8));
    assertThat(stored.content(serialization)).isEqualTo(new Serialized.Content("tea", null));
  }

  @Test
  void a_value_with_metadata_keeps_its_format() {
    Serialized fixture =
        new Serialized(170_521, "with-metadata-1", HexFormat.of().parseHex(FIXTURE));

    assertThat(fixture.content(serialization)).isEqualTo(new Serialized.Content("tea", 7L));
    assertThat(Serialized.of(serialization, "tea", 7L))
        .usingRecursiveComparison()
        .isEqualTo(fixture);
  }
}
