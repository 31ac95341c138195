package dev.converge.edge.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Filter;
import dev.converge.edge.protocol.FrameCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * All entities of a type whose ids begin alike.
 *
 * @param type the entity type
 * @param prefix what the ids begin with; empty for all of the type
 * @param where the {@linkplain Filter#where() conditions} on their states as canonical JSON; empty
 *     for none
 */
public record Area(String type, String prefix, String where) implements Comparable<Area> {
  private static final Comparator<Area> ORDER =
      Comparator.comparing(Area::type).thenComparing(Area::prefix).thenComparing(Area::where);

  /** Creates an area without conditions. */
  public Area(String type, String prefix) {
    this(type, prefix, "");
  }

  /** Tells whether the name of an entity is in it, whatever the conditions. */
  public boolean has(EntityName name) {
    return name.type().equals(type) && name.id().startsWith(prefix);
  }

  /**
   * Returns it as the protocol has it; throws {@link IllegalArgumentException} if a condition is
   * none.
   */
  public Filter filter() {
    Filter filter = Filter.all(type, prefix);
    if (!where.isEmpty()) {
      for (Map.Entry<String, JsonNode> condition :
          FrameCodec.json(where.getBytes(StandardCharsets.UTF_8)).properties()) {
        List<JsonNode> values = new ArrayList<>();
        JsonNode allowed = condition.getValue();
        allowed.forEach(values::add);
        filter = filter.where(condition.getKey(), allowed.isArray() ? values : List.of(allowed));
      }
    }
    return filter;
  }

  @Override
  public int compareTo(Area other) {
    return ORDER.compare(this, other);
  }
}
