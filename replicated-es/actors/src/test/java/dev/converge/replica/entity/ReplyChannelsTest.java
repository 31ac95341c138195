package dev.converge.replica.entity;

import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class ReplyChannelsTest {
  private record Command(Object part) {}

  private static class Base {
    @SuppressWarnings("UnusedVariable") // read by reflection
    final Object part;

    Base(Object part) {
      this.part = part;
    }
  }

  private static Stream<Command> commandsWith(Object part) {
    return Stream.of(
            part,
            new Command(part),
            new Base(part) {},
            Optional.of(part),
            List.of("a", part),
            Map.of("a", part),
            Map.of(part, "a"),
            new Object[] {null, part})
        .map(Command::new);
  }

  @Test
  void a_channel_is_found_anywhere_in_a_command() {
    LongConsumer callback = state -> {};
    Stream<Object> channels =
        Stream.of(TestInbox.create().getRef(), new CompletableFuture<>(), callback);

    assertThat(channels.flatMap(ReplyChannelsTest::commandsWith)).allMatch(ReplyChannels::mayBeIn);
  }

  @Test
  void data_and_a_reference_that_discards_its_messages_are_no_channels() {
    Stream<Object> data =
        Stream.of(
            noReply(),
            "text",
            1L,
            new byte[1],
            Instant.EPOCH,
            DayOfWeek.MONDAY,
            VersionVector.empty().with(ReplicaId.of("a"), 1),
            JsonNodeFactory.instance.objectNode().put("a", 1));

    assertThat(data.flatMap(ReplyChannelsTest::commandsWith)).noneMatch(ReplyChannels::mayBeIn);
  }

  @Test
  void a_cyclic_command_is_assumed_to_have_a_channel() {
    Object[] cycle = new Object[2];
    Arrays.fill(cycle, cycle);

    assertThat(ReplyChannels.mayBeIn(cycle)).isTrue();
  }
}
