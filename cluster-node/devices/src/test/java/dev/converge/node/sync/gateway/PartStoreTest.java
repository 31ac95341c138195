package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.node.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartStoreTest {
  private static final JsonNode COMMAND = Json.text("x".repeat(19_998));
  private static final String SUM = Parts.sum(FrameCodec.bytes(COMMAND));
  private long now;
  private final PartStore store = new PartStore(20_000, 50_000, () -> now);

  private Frame send(String sender, int at, int length) {
    return store.take(sender, Parts.piece(1, COMMAND, at, length));
  }

  private static Frame have(int upTo) {
    return new Frame.Have(1, upTo, 20_000);
  }

  @Test
  void pieces_count_once_in_their_order_and_for_their_sender_alone() {
    assertThat(List.of(send("a", 0, 100), send("a", 0, 100), send("a", 500, 100)))
        .containsOnly(have(100));
    assertThat(store.assembled("a", SUM)).isNull();
    assertThat(send("a", 100, 20_000)).isEqualTo(have(20_000));
    assertThat(store.assembled("a", SUM)).isEqualTo(FrameCodec.bytes(COMMAND));
    assertThat(send("b", 0, 0)).isEqualTo(have(0));
  }

  @Test
  void wrong_contents_are_refused() {
    assertThat(store.take("a", new Frame.Piece(1, SUM, 3, 0, "YWJj")).toString())
        .contains("does not match its SHA-256");
    assertThat(store.take("a", new Frame.Piece(1, SUM, 2, 0, "YWJj")).toString())
        .contains("does not fit");
    assertThat(store.take("a", new Frame.Piece(1, SUM, 20_001, 0, "")))
        .isEqualTo(new Frame.Have(1, 20_001, 20_001));
    assertThat(store.isTooLarge("a", SUM)).isTrue();
  }

  @Test
  void a_full_store_keeps_transfers_under_way_until_they_are_abandoned() {
    send("a", 0, 100);
    send("b", 0, 100);
    assertThat(send("c", 0, 100).toString()).contains("overloaded");
    now += 600_001;
    assertThat(send("c", 0, 100)).isEqualTo(have(100));
  }
}
