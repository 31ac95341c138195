package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.List;

/** An entity type whose state lists every write in fold order, so that no fault can hide. */
final class TagsType implements HostedType<TagsType.Tag, TagsType.Tag, List<String>> {
  private static final EntityType<Tag, Tag, List<String>> TYPE =
      EntityType.of("tags", Tag.class, id -> new Tags());

  /**
   * A written value.
   *
   * @param tag its name; empty: nothing comes of it
   * @param isPicky whether it is refused where an odd number is there: nodes disagree on that
   */
  record Tag(@JsonProperty("tag") String tag, @JsonProperty("picky") boolean isPicky) {}

  private static final class Tags extends ReplicatedEntity<Tag, Tag, List<String>> {
    @Override
    public List<String> emptyState() {
      return List.of();
    }

    @Override
    public Effect<Tag> onCommand(List<String> state, Tag command) {
      if (command.tag().isEmpty()) {
        return Effect.none();
      }
      return command.isPicky() && state.size() % 2 == 1
          ? Effect.refuse("odd")
          : Effect.persist(command);
    }

    @Override
    public List<String> onEvent(List<String> state, Tag event, EventContext context) {
      List<String> next = new ArrayList<>(state);
      next.add(event.tag());
      return next;
    }
  }

  @Override
  public EntityType<Tag, Tag, List<String>> type() {
    return TYPE;
  }

  @Override
  public Tag command(String name, Fields fields) {
    return new Tag(name.equals("nothing") ? "" : fields.text("tag"), name.equals("picky"));
  }

  @Override
  public JsonNode state(List<String> state) {
    return Json.tree(state);
  }

  @Override
  public JsonNode event(Tag event) {
    return Json.tree(event);
  }
}
