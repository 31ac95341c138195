package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.sharding.Message.Batch;
import dev.converge.sharding.Message.Call;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Message.Payload;
import dev.converge.sharding.Message.Reply;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The packing of calls and replies into frames. */
class OutboxTest {
  private final List<Message> sent = new ArrayList<>();
  private final Outbox outbox = new Outbox(sent::add);

  private static Call call(long id, int bytes) {
    long most = Long.MAX_VALUE;
    return new Call(id, 63, "s/1", "w", false, most, most, Payload.of(new byte[bytes]));
  }

  @Test
  void aSingleMessageIsSentOnlyOnce() {
    Call call = call(1, 10);
    outbox.add(call);
    outbox.flush();
    outbox.flush();

    assertThat(sent).containsExactly(new Batch(List.of(call), List.of()));
  }

  @Test
  void batchesKeepTheOrderAndFitTheirLimitOnTheWire() throws NotSerializableException {
    List<Long> ids = LongStream.range(0, 2_000).mapToObj(i -> Long.MIN_VALUE + i).toList();
    for (long id : ids) {
      outbox.add(call(id, Math.floorMod(id, 100)));
      outbox.add(new Reply(id, Outcome.NOT_HERE, Payload.of(new byte[0])));
    }
    outbox.flush();

    MessageSerializer serializer = new MessageSerializer();
    List<Long> calls = new ArrayList<>();
    List<Long> replies = new ArrayList<>();
    for (Message message : sent) {
      byte[] bytes = serializer.toBinary(message);
      assertThat(bytes.length).isLessThanOrEqualTo(Outbox.BATCH_BYTES);
      Batch batch = (Batch) serializer.fromBinary(bytes, serializer.manifest(message));
      batch.calls().forEach(call -> calls.add(call.id()));
      batch.replies().forEach(reply -> replies.add(reply.id()));
    }
    assertThat(sent).hasSizeBetween(2, 10);
    assertThat(calls).isEqualTo(ids);
    assertThat(replies).isEqualTo(ids);
  }

  @Test
  void aLargeMessageTravelsAloneInItsTurn() {
    List<Call> calls = List.of(call(1, 1), call(2, Outbox.BATCH_BYTES), call(3, 1));
    calls.forEach(outbox::add);
    outbox.flush();

    assertThat(sent)
        .isEqualTo(calls.stream().map(call -> new Batch(List.of(call), List.of())).toList());
  }
}
