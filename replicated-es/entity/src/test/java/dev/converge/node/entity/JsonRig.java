package dev.converge.node.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import java.nio.charset.StandardCharsets;

/** A {@link Rig} that takes commands and shows states as HTTP does. */
public final class JsonRig<C, E, S> {
  public final Rig<C, E, S> rig;
  private final HostedType<C, E, S> type;

  public JsonRig(String name, HostedType<C, E, S> type) {
    this.type = type;
    this.rig = new Rig<>(name, type.type().factory().apply("id"), type.type().events());
  }

  public static DocumentType documents(DocumentPolicy.Resolver resolver) {
    return new DocumentType(
        "note",
        new DocumentPolicy(
            resolver,
            DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
            DocumentPolicy.OnCreateCreate.MERGE));
  }

  /** Reads JSON that has single quotes for double ones. */
  public static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  public void run(long millis, String command) {
    run(millis, millis, json(command));
  }

  /** Runs a command that was made earlier; a refusal is thrown. */
  void run(long millis, long madeAt, JsonNode json) {
    Fields fields = Fields.of("the command", json);
    C command = type.madeAt(type.command(fields.text("command"), fields), madeAt);
    fields.end();
    if (type.type().factory().apply("id").onCommand(rig.state(), command)
        instanceof Effect.Refuse<E> refusal) {
      throw new IllegalArgumentException(refusal.reason());
    }
    rig.run(millis, command);
  }

  public JsonNode shown() {
    return type.state(rig.state());
  }

  /** Exchanges all events, and returns a part of the state on which both then agree. */
  public String meet(JsonRig<C, E, S> other, String part) {
    Rig.meet(rig, other.rig);
    assertThat(rig.state()).isEqualTo(other.rig.state());
    return shown().get(part).toString().replace('"', '\'');
  }
}
