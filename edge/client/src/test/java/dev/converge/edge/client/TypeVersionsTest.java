package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StateCodec;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state on a device was written by another version of its type than the one that reads it. */
@Timeout(60)
class TypeVersionsTest {
  private static final JsonNode ADD = Json.object().put("command", "add").put("items", 1);
  private static final EntityType<Add, Add, Plain> PLAIN =
      EntityType.of("shelf", PlainShelf::new).withStates();
  private static final EntityType<Add, Add, Labelled> LABELLED =
      EntityType.of("shelf", LabelledShelf::new).withStates();

  @TempDir Path folder;
  private ScriptedGateway gateway = ScriptedGateway.unreachable();

  record Add(int items) {}

  record Plain(int count) {}

  record Labelled(int count, Optional<String> label, int moves) {}

  record Renamed(int total) {}

  private abstract static class Shelf<S> extends ReplicatedEntity<Add, Add, S> {
    @Override
    public Effect<Add> onCommand(S state, Add command) {
      return Effect.persist(command);
    }
  }

  private static final class PlainShelf extends Shelf<Plain> {
    @Override
    public Plain emptyState() {
      return new Plain(0);
    }

    @Override
    public Plain onEvent(Plain state, Add event, EventContext context) {
      return new Plain(state.count() + event.items());
    }
  }

  private static final class LabelledShelf extends Shelf<Labelled> {
    @Override
    public Labelled emptyState() {
      return new Labelled(0, Optional.empty(), 0);
    }

    @Override
    public Labelled onEvent(Labelled state, Add event, EventContext context) {
      return new Labelled(state.count() + event.items(), state.label(), state.moves() + 1);
    }
  }

  private EdgeClient open(EntityType<Add, Add, ?> type) {
    gateway = new ScriptedGateway(item -> Verdict.none(item.name()));
    return EdgeClient.open(EdgeConfig.in(folder.toFile()).type(HostedType.of(type)), gateway);
  }

  /** Has the gateway send a state that contains so many events. */
  private <S> void receive(EdgeClient phone, Class<S> form, S state, int revision, long events)
      throws Exception {
    String seen = SessionToken.of(VersionVector.empty().with(ReplicaId.of("n"), events)).text();
    JsonNode bytes =
        Json.text(Base64.getEncoder().encodeToString(StateCodec.cbor(form).encode(state)));
    gateway.states = List.of(new EntityState("shelf", "s", seen, 7, bytes, revision, seen, null));
    assertThat(phone.sync().get().error()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void an_old_application_reads_and_writes_a_state_with_new_fields(int revision) throws Exception {
    try (EdgeClient phone = open(PLAIN)) {
      EdgeEntity shelf = phone.entity("shelf", "s");
      receive(phone, Labelled.class, new Labelled(3, Optional.of("tea"), 1), revision, 1);
      assertThat(shelf.write(ADD).view().value()).hasToString("{\"count\":4}");
      assertThat(shelf.error()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_new_application_reads_its_old_cache_and_fetches_it_again(int revision) throws Exception {
    try (EdgeClient phone = open(PLAIN)) {
      phone.entity("shelf", "s");
      receive(phone, Plain.class, new Plain(3), 1, 1);
    }
    try (EdgeClient phone =
        open(revision == 1 ? LABELLED : LABELLED.revision(2).migrateState(1, json -> json))) {
      EdgeEntity shelf = phone.entity("shelf", "s");
      assertThat(shelf.view().value().get("count").asInt()).isEqualTo(3);
      receive(phone, Labelled.class, new Labelled(3, Optional.empty(), 2), revision, 1);
      assertThat(shelf.view().value().get("moves").asInt()).isEqualTo(2);
    }
  }

  @Test
  void a_state_that_cannot_be_read_does_not_replace_one_that_can() throws Exception {
    try (EdgeClient phone = open(PLAIN)) {
      EdgeEntity shelf = phone.entity("shelf", "s");
      receive(phone, Plain.class, new Plain(3), 1, 1);
      receive(phone, Renamed.class, new Renamed(9), 2, 2);
      assertThat(shelf.write(ADD).view().value()).hasToString("{\"count\":4}");
      assertThat(shelf.error().orElseThrow().code()).isEqualTo("unreadable");
      assertThat(phone.status().setAside()).extracting(SetAside::id).containsExactly("s");
    }
  }

  @Test
  void a_cache_that_cannot_be_read_is_reloaded() throws Exception {
    try (EdgeClient phone = open(PLAIN)) {
      phone.entity("shelf", "s");
      receive(phone, Plain.class, new Plain(3), 1, 1);
    }
    var incompatible = LABELLED.revision(2).migrateState(1, json -> json.put("count", "three"));
    try (EdgeClient phone = open(incompatible)) {
      EdgeEntity shelf = phone.entity("shelf", "s");
      assertThat(shelf.view().isKnown()).isFalse();
      assertThat(shelf.view().problems()).singleElement().asString().contains("reloaded");
      receive(phone, Labelled.class, new Labelled(3, Optional.empty(), 2), 2, 1);
      assertThat(shelf.view().value().get("count").asInt()).isEqualTo(3);
    }
  }
}
