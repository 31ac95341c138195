package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;

/** One of a node's entity types, for Java callers that do not have its classes. */
record Served<C, E, S>(ConvergeNode node, HostedType<C, E, S> hosted) {
  @SuppressWarnings("unchecked") // its values only pass between its own methods
  static Served<Object, Object, Object> by(ConvergeNode node, String name) {
    HostedType<?, ?, ?> hosted =
        node.types().stream().filter(it -> it.type().name().equals(name)).findAny().orElseThrow();
    return new Served<>(node, (HostedType<Object, Object, Object>) hosted);
  }

  EntityType<C, E, S> type() {
    return hosted.type();
  }

  EntityRef<C, E, S> ref(String id) {
    return node.entities().get(type(), id);
  }

  /** Returns a command, whose fields are given as JSON with single quotes. */
  C command(String name, String fields) {
    byte[] json = fields.replace('\'', '"').getBytes(UTF_8);
    return hosted.command(name, Fields.of(name, Json.read(json)));
  }

  JsonNode json(S state) {
    return hosted.state(state);
  }
}
