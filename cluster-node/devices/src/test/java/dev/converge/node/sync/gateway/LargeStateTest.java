package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityTestKit;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Patches of large documents and carts, compared with their whole renderings. */
class LargeStateTest {

  private static final DocumentType NOTES =
      new DocumentType(
          "note",
          new DocumentPolicy(
              DocumentPolicy.Resolver.FIELD_MERGE,
              DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
              DocumentPolicy.OnCreateCreate.MERGE));

  private final Random random = new Random(1);
  private int renderings;

  private final class Followed<C, E, S> {
    private final HostedType<C, E, S> type;
    private final ReplicatedEntityTestKit<S, E, C> kit;
    private final boolean isCodec;
    private EntityState base;
    private EntityState device;

    Followed(HostedType<C, E, S> type, boolean isCodec) {
      this.type = GuardedType.of(type); // as a node serves it
      this.isCodec = isCodec;
      this.kit = EntityTestKit.of(type.type(), "a");
    }

    void run(String command, JsonNode body) {
      kit.at("a").run(type.command(command, Fields.of("the command", body)));
    }

    /** Sends the present state, and checks what the device makes of it. */
    EntityState send() {
      S state = kit.at("a").state();
      var whole = EncodedStates.render(type, isCodec ? type.type().states() : null, state);
      KeyedJson<?> keyed = GuardedType.keyed(type, state, isCodec);
      JsonNode held = whole.state();
      if (keyed != null) {
        LargeState<?> large =
            new LargeState<>(
                keyed,
                isCodec,
                () -> {
                  renderings++;
                  return whole.state();
                });
        assertThat(large.size()).isEqualTo(whole.size());
        held = large.placeholder();
      }
      EntityState next =
          new EntityState("t", "id", "s" + random.nextInt(), 1, held, isCodec ? 1 : 0, null, null);
      EntityState sent = base == null ? LargeState.whole(next) : LargeState.against(next, base);
      base = next;
      device = sent.patched(device);
      assertThat(device.state()).isEqualTo(whole.state());
      return sent;
    }
  }

  /** Often the first or the last key, whose separators differ. */
  private String key() {
    return List.of("\"é", "m1", "m10", "z😀").get(random.nextInt(4)) + random.nextInt(3);
  }

  private static JsonNode fields(int count, String value) {
    ObjectNode fields = Json.object();
    for (int i = 0; i < count; i++) {
      fields.put("m" + i, value);
    }
    return Json.object().set("fields", fields);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallChangesOfADocumentRenderNoState(boolean isCodec) {
    Followed<?, ?, ?> note = new Followed<>(NOTES, isCodec);
    note.run("replace", fields(200, "v"));
    note.send();
    for (int i = 0; i < 150; i++) {
      ObjectNode fields = Json.object();
      for (int n = random.nextInt(4); n >= 0; n--) {
        fields.put(key(), random.nextBoolean() ? null : "a long\ntext 😀 ".repeat(4) + i);
      }
      note.run("patch", Json.object().set("fields", fields));
      assertThat(note.send().patch()).isNotNull();
    }
    assertThat(renderings).isEqualTo(1);

    for (int count : new int[] {200, 127, 128}) {
      note.run("replace", fields(count, "w"));
      note.send();
    }
    note.run("delete", Json.object());
    note.send();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallChangesOfACartRenderNoState(boolean isCodec) {
    Followed<?, ?, ?> cart = new Followed<>(new CartType(), isCodec);
    for (int i = 0; i < 140; i++) {
      cart.run("add", Json.object().put("item", "m" + i));
    }
    cart.send();
    for (int i = 0; i < 100; i++) {
      cart.run(random.nextBoolean() ? "add" : "remove", Json.object().put("item", key()));
      assertThat(cart.send().patch()).isNotNull();
    }
    assertThat(renderings).isEqualTo(1);

    cart.run("checkout", Json.object());
    cart.send();
  }
}
