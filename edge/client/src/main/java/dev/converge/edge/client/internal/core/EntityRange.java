package dev.converge.edge.client.internal.core;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The entities of a type whose ids share a prefix, as a subscription or a query selects them.
 *
 * @param type the entity type
 * @param prefix the id prefix; empty for all entities of the type
 * @param where the {@linkplain Filter#where() conditions} on their states as canonical JSON; empty
 *     for none
 */
public record EntityRange(String type, String prefix, String where)
    implements Comparable<EntityRange> {
  private static final Comparator<EntityRange> ORDER =
      Comparator.comparing(EntityRange::type)
          .thenComparing(EntityRange::prefix)
          .thenComparing(EntityRange::where);

  /** Creates a range without conditions. */
  public EntityRange(String type, String prefix) {
    this(type, prefix, "");
  }

  /** Returns whether an entity has this type and prefix, regardless of the conditions. */
  public boolean has(EntityName name) {
    return name.type().equals(type) && name.id().startsWith(prefix);
  }

  /**
   * Converts this range to a filter of the protocol. Throws {@link IllegalArgumentException} if a
   * condition is invalid.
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
  public int compareTo(EntityRange other) {
    return ORDER.compare(this, other);
  }
}
