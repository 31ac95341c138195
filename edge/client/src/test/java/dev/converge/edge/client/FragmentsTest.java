package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write never shows without the document that it was made on. */
@Timeout(60)
class FragmentsTest {
  private static final Query CARDS = Query.of("card");
  private static final EntityState GONE = EntityState.gone("card", "c", NodeStates.token(3));

  @TempDir Path folder;
  private volatile boolean applies;
  private final ScriptedGateway gateway =
      new ScriptedGateway(item ->
          applies
              ? Verdict.applied(item.name(), NodeStates.token(9))
              : Verdict.waits(item.name(), "not yet", 60_000));

  private EdgeClient open(EntityState... states) {
    gateway.can =
        Stream.concat(Capabilities.GATEWAY.stream(), Stream.of(Capabilities.GROUPS))
            .collect(Collectors.toSet());
    EdgeClient phone = EdgeClient.open(EdgeConfig.in(folder.toFile()).documents("card"), gateway);
    phone.want("card", "");
    receive(phone, states);
    return phone;
  }

  private void receive(EdgeClient phone, EntityState... states) {
    gateway.states = List.of(states);
    phone.sync().handle((result, stillWaiting) -> true).join();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aCardLeavesWithItsConfirmedState(boolean isApplied, boolean isDeleted) {
    applies = isApplied;
    try (EdgeClient phone = open(NodeStates.document("card", "c", 2, Map.of("title", "tea")))) {
      EdgeDocument card = phone.document("card", "c");
      card.patch(Map.of("likes", 1));
      assertThat(phone.count(CARDS)).isOne();
      receive(phone, isDeleted ? NodeStates.deleted("card", "c", 3) : GONE);
      assertThat(phone.query(CARDS)).isEmpty();
      assertThat(card.view().value().path("fields")).isEmpty();
      assertThat(card.view().pending()).isOne();
    }
  }

  @Test
  void aCardThatIsCreatedAgainShowsAlsoAfterTheOwnDeletionIsConfirmed() {
    try (EdgeClient phone = open(NodeStates.document("card", "c", 2, Map.of("title", "tea")))) {
      applies = true;
      EdgeDocument card = phone.document("card", "c");
      card.delete();
      receive(phone);
      applies = false;
      card.patch(Map.of("title", "jam"));
      receive(phone, NodeStates.deleted("card", "c", 9));
      assertThat(card.view().pending()).isOne();
      assertThat(phone.query(CARDS).get(0).view().value().at("/fields/title").asText())
          .isEqualTo("jam");
    }
  }
}
