package dev.converge.edge.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.SessionToken;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EngineViewTest {
  private static final DocumentType NOTE =
      new DocumentType(
          "note",
          new DocumentPolicy(
              DocumentPolicy.Resolver.FIELD_MERGE,
              DocumentPolicy.OnDeleteUpdate.UPDATE_WINS,
              DocumentPolicy.OnCreateCreate.MERGE));

  private static JsonNode json(String text) {
    return FrameCodec.json(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  private static String text(String json) {
    return json(json).toString();
  }

  /** As a gateway sends a state that came of 3 events of node-1. */
  private static EntityState sent(String type, String codecForm) {
    String bytes =
        Base64.getEncoder()
            .encodeToString(json(codecForm).toString().getBytes(StandardCharsets.UTF_8));
    String dots = SessionToken.of(VersionVector.of(Map.of(ReplicaId.of("node-1"), 3L))).text();
    return new EntityState(
        type, "x", dots, 1_000, JsonNodeFactory.instance.textNode(bytes), 1, dots, null);
  }

  private static EngineView.Look look(
      HostedType<?, ?, ?> type, EntityState confirmed, String... commands) {
    return new EngineView<>(type)
        .look("x", confirmed, List.of(commands).stream().map(EngineViewTest::json).toList());
  }

  @Test
  void own_writes_lie_on_top_of_what_the_cluster_has() {
    EntityState confirmed =
        sent(
            "note",
            "{'deletions':[],'fields':{'body':['node-1:1','old'],'title':['node-1:3','tea']},"
                + "'status':'LIVE'}");
    assertThat(look(NOTE, confirmed, "{'command':'patch','fields':{'title':'milk','n':1}}").value())
        .hasToString(text("{'fields':{'body':'old','n':1,'title':'milk'},'deleted':false}"));
    assertThat(look(NOTE, confirmed, "{'command':'replace','fields':{'title':'milk'}}").value())
        .as("a replacement takes away what was seen")
        .hasToString(text("{'fields':{'title':'milk'},'deleted':false}"));
    assertThat(
            look(NOTE, confirmed, "{'command':'delete'}", "{'command':'patch','fields':{'a':2}}")
                .value())
        .hasToString(text("{'fields':{'a':2},'deleted':false}"));
  }

  @Test
  void an_entity_that_nobody_has_yet_can_be_written() {
    var view = new EngineView<>(new CounterType());
    JsonNode add = json("{'command':'increment','by':4}");
    assertThat(view.look("x", null, List.of(add, add)).value()).hasToString(text("{'value':8}"));
  }

  @Test
  void a_command_that_breaks_a_rule_is_known_at_once() {
    var view = new EngineView<>(new CartType());
    EngineView.Look look =
        view.look(
            "x",
            null,
            List.of(
                json("{'command':'add','item':'tea'}"),
                json("{'command':'setQuantity','item':'tea','quantity':5}")));
    assertThat(Objects.requireNonNull(look.value().get("items")).toString()).contains("5");
    assertThatThrownBy(() -> view.look("x", null, List.of(json("{'command':'fly'}"))))
        .hasMessageContaining("no command 'fly'");
  }
}
