package dev.converge.replica.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The comparison of partition layouts when two nodes connect. */
class LayoutHandshakeTest {
  private static final PartitionLayout ONE = PartitionLayout.SINGLE;
  private static final PartitionLayout FOUR = new PartitionLayout(4, 1);

  /** The names {@code a} and {@code b}, and the address {@code h:1}. */
  private static final String NAMES = "0161" + "0162" + "03683a31";

  private static final String NONCE = "00".repeat(32);

  private static Handshake calling(PartitionLayout layout) {
    return Handshake.caller("a", "h:1", "b", Secret.NONE, new byte[32]).withLayout(layout);
  }

  private static Connection listener(PartitionLayout layout, Secret secret) {
    return Connection.listener(Handshake.listener("b", secret, new byte[32]).withLayout(layout), 0);
  }

  private static void exchange(Connection caller, Connection listener) {
    for (int round = 0; round < 3; round++) {
      deliver(caller, listener);
      deliver(listener, caller);
    }
  }

  private static void deliver(Connection from, Connection to) {
    for (byte[] bytes = from.next(0); bytes != null; bytes = from.next(0)) {
      assertThat(to.received(ByteBuffer.wrap(bytes), 0)).isEmpty();
    }
  }

  private static Connection refusedWith(String why) {
    Connection caller = Connection.caller(calling(FOUR), 0);
    caller.received(ByteBuffer.wrap(new Frame(Kind.REFUSED, 0, why.getBytes(UTF_8)).bytes()), 0);
    assertThat(caller.isUp()).isFalse();
    return caller;
  }

  @Test
  void a_node_with_one_partition_sends_the_same_layout_whatever_its_key() {
    for (PartitionLayout layout : List.of(ONE, new PartitionLayout(1, 2))) {
      assertThat(HexFormat.of().formatHex(calling(layout).hello().payload()))
          .isEqualTo("02" + NAMES + "0100" + NONCE);
    }
  }

  @Test
  void a_partitioned_node_sends_version_2_with_its_layout() {
    assertThat(HexFormat.of().formatHex(calling(new PartitionLayout(64, 2)).hello().payload()))
        .isEqualTo("02" + NAMES + "4002" + NONCE);
  }

  @Test
  void nodes_that_place_entities_alike_connect() {
    for (List<PartitionLayout> pair :
        List.of(List.of(FOUR, FOUR), List.of(new PartitionLayout(1, 2), ONE))) {
      Connection caller = Connection.caller(calling(pair.get(0)), 0);
      Connection listener = listener(pair.get(1), Secret.NONE);
      exchange(caller, listener);
      assertThat(caller.isUp()).isTrue();
      assertThat(listener.isUp()).isTrue();
    }
  }

  @Test
  void any_other_layout_is_refused_in_both_directions_and_both_ends_learn_both_values() {
    List<PartitionLayout> layouts =
        List.of(ONE, FOUR, new PartitionLayout(4, 2), new PartitionLayout(64, 1));
    for (PartitionLayout own : layouts) {
      for (PartitionLayout other : layouts.stream().filter(it -> !it.equals(own)).toList()) {
        Connection caller = Connection.caller(calling(own), 0);
        Connection listener = listener(other, Secret.NONE);
        exchange(caller, listener);
        assertThat(caller.isUp()).isFalse();
        assertThat(listener.isUp()).isFalse();
        assertThat(caller.mismatch()).isEqualTo(new LayoutMismatch("a", own, "b", other));
        assertThat(listener.mismatch()).isEqualTo(new LayoutMismatch("b", other, "a", own));
      }
    }
  }

  @Test
  void a_hello_without_a_layout_means_one_partition() {
    Frame hello = new Frame(Kind.HELLO, 0, HexFormat.of().parseHex("01" + NAMES + NONCE));
    Handshake listener = Handshake.listener("b", Secret.NONE, new byte[32]);
    byte[] challenge = Objects.requireNonNull(listener.take(hello)).payload();
    byte[] said =
        new BinaryWriter().writeBytes(hello.payload()).writeBytes(challenge).toByteArray();
    byte[] signed = new BinaryWriter().writeBoolean(true).writeBytes(said).toByteArray();

    listener.take(new Frame(Kind.PROOF, 0, Secret.NONE.prove(signed)));

    assertThat(listener.isDone()).isTrue();
  }

  @Test
  void a_refusal_with_an_invalid_layout_is_no_mismatch() {
    assertThat(refusedWith("different partition layouts: b has count = 3, but a").mismatch())
        .isNull();
  }

  @Test
  void a_caller_without_the_secret_neither_raises_an_alarm_nor_learns_the_layout() {
    Connection caller = Connection.caller(calling(ONE), 0);
    Connection listener = listener(FOUR, new Secret("another"));
    exchange(caller, listener);
    assertThat(caller.end(0)).contains(Handshake.DIFFERENT_SECRETS);
    assertThat(caller.mismatch()).isNull();
    assertThat(listener.mismatch()).isNull();
  }

  @Test
  void the_refusal_has_both_values_and_the_remedy_and_fits_into_a_handshake_frame() {
    assertThat(new LayoutMismatch("a", FOUR, "b", ONE).message())
        .contains("a has count = 4, key-segments = 1", "b has count = 1.", "converge.partitions");
    PartitionLayout longest = new PartitionLayout(64, Integer.MAX_VALUE);
    assertThat(new LayoutMismatch("a".repeat(64), longest, "b".repeat(64), longest).message())
        .hasSizeLessThanOrEqualTo(Handshake.MAX_PAYLOAD);
  }

  @Test
  void a_refusal_is_new_once_and_is_reported_until_it_expires() {
    RecentMismatches recent = new RecentMismatches();
    LayoutMismatch mismatch = new LayoutMismatch("a", FOUR, "b", ONE);
    assertThat(recent.add(mismatch, 0)).isTrue();
    assertThat(recent.add(mismatch, 10)).isFalse();
    assertThat(recent.list(RecentMismatches.RETENTION)).containsExactly(mismatch);
    assertThat(recent.list(RecentMismatches.RETENTION + 10)).isEmpty();
  }
}
