package dev.converge.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.CountedRequest;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.engine.internal.fold.NumberedRequests;
import dev.converge.engine.internal.fold.Omissions;
import dev.converge.engine.internal.replica.EntityFrontier;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.pekko.StateCodec;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What stands in a checkpoint, byte for byte, and how much that is. */
class SnapshotCodecTest {
  private static final ReplicaId NODE = new ReplicaId("n", 5);
  private static final VersionVector EVENTS = VersionVector.empty().with(NODE, 9);
  private static final String SHORT =
      "055815659ceb636464e4694ecc63e5e40493d20c0c0cb977191818c13c30e1c80c540700";
  private static final int WRITES = Integer.getInteger("converge.writes", 1_000);

  private static final SnapshotCodec<Long, Long> FORM =
      new SnapshotCodec<>(
          new SnapshotCodec.Payloads<>() {
            @Override
            public int schemaVersion() {
              return 1;
            }

            @Override
            public byte[] encode(Long payload) {
              return new byte[] {payload.byteValue()};
            }

            @Override
            public Long decode(byte[] bytes, int version) {
              return (long) bytes[0];
            }
          },
          StateCodec.cbor(Long.class));

  /** Counts what is written. */
  private static final EntityModel<Long, Long> COUNTER =
      new EntityModel<>() {
        @Override
        public Long emptyState() {
          return 0L;
        }

        @Override
        public Long apply(Long state, Long event, EventContext context) {
          return state + event;
        }

        @Override
        public ConflictResolver<Long, Long> conflicts() {
          return Resolvers.none();
        }
      };

  private static EntitySnapshot<Long, Long> checkpoint(
      List<CountedRequest> requests, NumberedRequests numbered) {
    HybridTimestamp time = new HybridTimestamp(7_200_000, 1);
    return new EntitySnapshot<>(
        new FoldCheckpoint<>(
            3L,
            9,
            time,
            new Dot(NODE, 9),
            EVENTS,
            EVENTS,
            List.of(),
            requests,
            List.of(),
            List.of(),
            numbered),
        EVENTS,
        12);
  }

  private static void isWrittenAs(EntitySnapshot<Long, Long> checkpoint, String bytes) {
    byte[] written = FORM.encode(checkpoint);
    assertThat(HexFormat.of().formatHex(written, 32, written.length)).isEqualTo(bytes);
    assertThat(FORM.decode(written)).isEqualTo(checkpoint);
  }

  @Test
  void forms_1_and_2_are_as_earlier_versions_write_them() {
    OriginId name = new OriginId("~p.r.1");
    Dot dot = new Dot(NODE, 1);
    HybridTimestamp time = new HybridTimestamp(1, 0);
    isWrittenAs(
        checkpoint(List.of(new CountedRequest(name, dot, time)), NumberedRequests.NONE),
        "8e0101010c83616e05090983616e05091b0000006ddd00000183616e05098361"
            + "6e05094103808183667e702e722e3183616e05011a0001000080");
    isWrittenAs(
        checkpoint(List.of(new CountedRequest(name, dot, time, 7L)), NumberedRequests.NONE),
        "8e0201010c83616e05090983616e05091b0000006ddd00000183616e05098361"
            + "6e05094103808184667e702e722e3183616e05011a000100000780");
  }

  @Test
  void form_3_has_of_numbered_requests_their_ranges() {
    NumberedRequests phone =
        NumberedRequests.of(EVENTS, new long[] {-5, 1, 7, 4, -5, 10, 10, 2, 6, 3, 3, 3});
    isWrittenAs(
        checkpoint(List.of(), phone),
        "900301010c83616e05090983616e05091b0000006ddd00000183616e05098361"
            + "6e05094103808080808283616e05098c24010604000300210b030001");
  }

  @Test
  void form_4_has_the_omitted_rivals() {
    EntitySnapshot<Long, Long> plain = checkpoint(List.of(), NumberedRequests.NONE);
    Omissions omissions =
        new Omissions(
            VersionVector.empty().with(NODE, 7),
            List.of(new Omissions.Gap("k", null, new Dot(NODE, 8))));
    isWrittenAs(
        new EntitySnapshot<>(plain.fold(), plain.covered(), plain.position(), Map.of(), omissions),
        "930401010c83616e05090983616e05091b0000006ddd00000183616e050983616e05094103808080808280"
            + "808083616e05078183616bf683616e0508");
  }

  @Test
  void form_5_is_the_deflated_body_and_stays_short_when_it_is_moved() {
    EntitySnapshot<Long, Long> plain = checkpoint(List.of(), NumberedRequests.NONE);
    assertThat(FORM.decode(HexFormat.of().parseHex(SHORT))).isEqualTo(plain);

    byte[] shortened = SnapshotHeader.shortened(FORM.encode(plain));
    assertThat(FORM.decode(shortened)).isEqualTo(plain);
    byte[] moved = SnapshotHeader.movedTo(13, shortened);
    assertThat(moved).hasSameSizeAs(shortened).hasSizeLessThan(FORM.encode(plain).length - 32);
    assertThat(SnapshotHeader.read(moved).position()).isEqualTo(13);
  }

  @Test
  void form_5_takes_the_states_of_purged_entities_from_its_dictionary() {
    String cart = "0546bb4879eb636464e4694ecc63e5e40493d20c0c0cb977191818c13c3011215d8dd75a00";
    String document = "05e356e166eb636464e4694ecc63e5e40493d20c0c0cb977191818c13c30418eb100";
    assertThat(stateOf(cart)).isEqualTo("{\"checkouts\":[],\"items\":{}}");
    assertThat(stateOf(document))
        .isEqualTo("{\"status\":\"DELETED\",\"deletions\":[],\"fields\":{}}");
  }

  private static String stateOf(String snapshot) {
    byte[] state = Parts.bytes(SnapshotHeader.open(HexFormat.of().parseHex(snapshot)), 10);
    return new String(state, StandardCharsets.UTF_8);
  }

  @Test
  void form_5_notices_every_changed_bit_and_every_truncation() {
    byte[] intact = HexFormat.of().parseHex(SHORT);
    for (int bit = 0; bit < 8 * intact.length; bit++) {
      byte[] changed = intact.clone();
      changed[bit / 8] ^= (byte) (1 << bit % 8);
      byte[] truncated = Arrays.copyOf(intact, bit / 8);
      assertThatThrownBy(() -> FORM.decode(changed)).hasMessageContaining("damaged");
      assertThatThrownBy(() -> FORM.decode(truncated)).hasMessageContaining("damaged");
    }
  }

  @Test
  void snapshots_of_every_size_survive_shortening_and_large_ones_keep_their_format() {
    for (int requests = 0; requests < 100; requests++) {
      EntitySnapshot<Long, Long> snapshot =
          checkpoint(
              IntStream.range(0, requests)
                  .mapToObj(i ->
                      new CountedRequest(
                          new OriginId("r" + i), new Dot(NODE, 1), new HybridTimestamp(i, 0)))
                  .toList(),
              NumberedRequests.NONE);
      byte[] bytes = FORM.encode(snapshot);
      byte[] shortened = SnapshotHeader.shortened(bytes);
      assertThat(FORM.decode(shortened)).isEqualTo(snapshot);
      assertThat(Arrays.equals(shortened, bytes)).isEqualTo(bytes.length > 32 + 1024);
    }
  }

  @Test
  void offsets_follow_what_released_versions_read_without_a_new_format_version() {
    EntitySnapshot<Long, Long> plain = checkpoint(List.of(), NumberedRequests.NONE);
    isWrittenAs(
        new EntitySnapshot<>(plain.fold(), EVENTS, 12, Map.of(new Dot(NODE, 2), 7L)),
        "910101010c83616e05090983616e05091b0000006ddd00000183616e05098361"
            + "6e0509410380808080828080818283616e050207");
  }

  @Test
  void the_writes_of_a_device_leave_a_line_however_many_they_are() {
    EntityReplica<Long, Long> replica =
        new EntityReplica<>(NODE, COUNTER, 10, SyncLimits.events(WRITES), FoldOptions.DEFAULT);
    EventFields fields = EventFields.of(FoldRules.NEWEST, 7L);
    for (int i = 1; i <= WRITES; i++) {
      OriginId name = new OriginId("~phone-0815.4fzyo82mvk." + i);
      HybridTimestamp time = new HybridTimestamp(1_766_000_000_000L + i, 0);
      replica.applied(
          List.of(replica.mint(1L, new byte[] {1}, time, 1, name, fields, replica.context())));
    }
    HybridTimestamp now = replica.latestTime();
    replica.advance(new EntityFrontier(now, replica.vector()));
    int before = size(replica);
    replica.advance(new EntityFrontier(now, replica.vector(), replica.vector()));
    int after = size(replica);
    System.out.println(
        WRITES + " writes of a device: " + before + " bytes, below the floor " + after);
    assertThat(before).isGreaterThan(40 * WRITES);
    assertThat(after).isLessThan(250);
    assertThat(replica.find(new OriginId("~phone-0815.4fzyo82mvk." + WRITES))).isPresent();
    assertThat(replica.find(new OriginId("~phone-0815.4fzyo82mvk." + (WRITES + 1)))).isEmpty();
  }

  private static int size(EntityReplica<Long, Long> replica) {
    return FORM.encode(new EntitySnapshot<>(replica.checkpoint(), EVENTS, 1)).length;
  }
}
