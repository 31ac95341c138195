package dev.converge.replica.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.Attribution;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EventRecordCodecTest {
  private static final EventRecord EVENT =
      new EventRecord(
          Dot.of(new ReplicaId("node-1", 5), 3),
          new HybridTimestamp(1_700_000_000_000L, 2),
          CausalContext.of(
              VersionVector.of(Map.of(new ReplicaId("node-1", 5), 2L, ReplicaId.of("node-2"), 7L)),
              List.of(Dot.of(ReplicaId.of("node-3"), 9))),
          1,
          "device-7/42",
          new byte[32],
          new byte[] {1, 2, 3});

  @Test
  void an_event_comes_back_as_it_was() {
    assertThat(EventRecordCodec.decode(EventRecordCodec.encode(EVENT))).isEqualTo(EVENT);
  }

  @Test
  void the_bytes_are_the_ones_that_journals_hold() {
    // Golden: a change here is a change of the storage format and needs a new form number.
    assertThat(HexFormat.of().formatHex(EventRecordCodec.encode(EVENT)))
        .isEqualTo(
            "8b01666e6f64652d3105031b018bcfe5680000020"
                + "16b6465766963652d372f34325820"
                + "00".repeat(32)
                + "86666e6f64652d310502666e6f64652d320007"
                + "83666e6f64652d330009"
                + "43010203");
  }

  @Test
  void a_recovered_event_keeps_its_bytes() {
    HybridTimestamp original = new HybridTimestamp(1_000, 2);
    byte[] bytes = EventRecordCodec.encode(with(EventFields.NONE.withOriginalTime(original)));
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "8c02666e6f64652d3105031b018bcfe568000002016b6465766963652d372f34325820"
                + "00".repeat(32)
                + "86666e6f64652d310502666e6f64652d32000783666e6f64652d33000943010203"
                + "8207480000000003e80002");
    assertThat(EventRecordCodec.decode(bytes).event("").originalTime()).isEqualTo(original);
  }

  @Test
  void a_device_s_time_and_a_named_user_keep_their_bytes() {
    byte[] bytes =
        EventRecordCodec.encode(with(EventFields.NONE.attributed(new Attribution(1_000L, "ada"))));
    assertThat(HexFormat.of().formatHex(bytes))
        .endsWith("43010203" + "840d4800000000000003e80e43616461");
    assertThat(EventRecordCodec.decode(bytes).event("").deviceTime()).isEqualTo(1_000);
    assertThat(EventRecordCodec.decode(bytes).event("").onBehalfOf()).isEqualTo("ada");
    assertThat(Erased.of(EventRecordCodec.decode(bytes)).fields().attribution())
        .isEqualTo(Attribution.NONE);
  }

  @Test
  void fields_follow_the_payload_in_a_form_of_their_own_and_unknown_ones_are_kept() {
    EventRecord event =
        with(
            EventFields.of(
                Map.of(
                    1,
                    new byte[] {1},
                    2,
                    new byte[] {0, 0, 0, 0, 0, 0, 0, 7},
                    99,
                    new byte[] {5})));
    byte[] bytes = EventRecordCodec.encode(event);
    String plain = HexFormat.of().formatHex(EventRecordCodec.encode(EVENT));
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "8c02" + plain.substring(4) + "86" + "014101" + "02480000000000000007" + "18634105");
    EventRecord read = EventRecordCodec.decode(bytes);
    assertThat(read).isEqualTo(event);
    assertThat(read.fields().rules()).isEqualTo(1);
    assertThat(read.fields().commandHash()).isEqualTo(7);
    assertThat(read.contentHash()).isNotEqualTo(EVENT.contentHash());
    assertThat(Erased.of(event)).as("nothing of them is left").isEqualTo(Erased.of(EVENT));
  }

  @Test
  void a_revision_and_settings_have_their_golden_bytes() {
    EventFields fields = EventFields.of(2, null);
    byte[] named = EventRecordCodec.encode(with(fields.withRevision(3).withSettings(1)));
    assertThat(HexFormat.of().formatHex(named)).endsWith("86014102" + "044400000003" + "054101");
    EventFields read = EventRecordCodec.decode(named).fields();
    assertThat(read.revision()).isEqualTo(3);
    assertThat(read.settings()).isEqualTo(1);
    assertThat(fields.withRevision(1)).as("the first revision takes no field").isEqualTo(fields);
    assertThat(fields.settings()).isNull();
  }

  @Test
  void the_name_of_who_asked_costs_its_length_and_three_bytes() {
    EventFields fields = EventFields.of(2, null);
    byte[] nobodys = EventRecordCodec.encode(with(fields));
    byte[] shops = EventRecordCodec.encode(with(fields.by("shop")));
    assertThat(HexFormat.of().formatHex(shops))
        .isEqualTo(
            HexFormat.of().formatHex(nobodys).replaceAll("82014102$", "84014102" + "034473686f70"));
    assertThat(EventRecordCodec.decode(shops).fields().author()).isEqualTo("shop");
    assertThat(EventRecordCodec.decode(nobodys).fields().author()).isNull();
    assertThat(Erased.of(with(fields.by("shop")))).isEqualTo(Erased.of(EVENT));
    assertThatThrownBy(() -> fields.by("é".repeat(33)))
        .hasMessageContaining("1 to 64 bytes of UTF-8, but had 66");
    assertThatThrownBy(() -> fields.by("")).hasMessageContaining("but had 0");
  }

  private static EventRecord with(EventFields fields) {
    return new EventRecord(
        EVENT.dot(),
        EVENT.time(),
        EVENT.context(),
        EVENT.schemaVersion(),
        EVENT.originId(),
        fields,
        EVENT.hash(),
        EVENT.payload());
  }

  @Test
  void every_truncation_and_most_mutations_are_refused_and_none_does_harm() {
    byte[] good = EventRecordCodec.encode(EVENT);
    for (int length = 0; length < good.length; length++) {
      byte[] cut = java.util.Arrays.copyOf(good, length);
      assertThatThrownBy(() -> EventRecordCodec.decode(cut)).isInstanceOf(WireException.class);
    }
    long seed = Long.getLong("converge.seed", 20_261_121L);
    Random random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      byte[] bad = good.clone();
      for (int k = 0; k <= random.nextInt(3); k++) {
        bad[random.nextInt(bad.length)] = (byte) random.nextInt(256);
      }
      try {
        EventRecordCodec.decode(bad);
      } catch (WireException e) {
        assertThat(e.getMessage()).as("seed %d, case %d", seed, i).isNotBlank();
      }
    }
  }

  @Test
  void a_newer_form_asks_for_an_upgrade() {
    byte[] newer = EventRecordCodec.encode(EVENT);
    newer[1] = 3;
    assertThatThrownBy(() -> EventRecordCodec.decode(newer))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("format version 3")
        .hasMessageContaining("upgrade");
  }

  @Test
  void the_serializer_reads_nothing_that_is_not_on_its_list() {
    ConvergeSerializer serializer = new ConvergeSerializer();
    assertThatThrownBy(() -> serializer.fromBinary(new byte[0], "java.lang.String"))
        .isInstanceOf(WireException.class);
    assertThatThrownBy(() -> serializer.manifest("text")).isInstanceOf(WireException.class);
    assertThatThrownBy(() -> serializer.fromBinary(new byte[] {(byte) 0xa0}, "peer"))
        .isInstanceOf(WireException.class);
  }
}
