package dev.converge.node.types;

import dev.converge.entity.internal.builtin.ListType;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.entity.internal.builtin.ValueType;
import dev.converge.entity.internal.builtin.YDocType;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.LeaseType;
import dev.converge.pekko.EntityType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The types {@code value}, {@code text}, {@code list}, {@code claim}, {@code ydoc}, {@code lease}
 * and {@code escrow}, which yield their names to users' types.
 */
public final class CrdtTypes {
  private CrdtTypes() {}

  static List<HostedType<?, ?, ?>> all() {
    return List.of(
        new ValueType(),
        new TextType(),
        new ListType(),
        new ClaimType(),
        new YDocType(),
        new LeaseType(),
        new EscrowType());
  }

  /**
   * Adds the CRDT types that are configured and whose names are free.
   *
   * @param unserved types that the node runs without serving them over HTTP
   */
  public static List<HostedType<?, ?, ?>> addedTo(
      List<HostedType<?, ?, ?>> hosted,
      Collection<? extends EntityType<?, ?, ?>> unserved,
      EntitiesConfig config) {
    Set<String> free = new TreeSet<>(config.crdtTypes());
    hosted.forEach(type -> free.remove(type.type().name()));
    unserved.forEach(type -> free.remove(type.name()));
    List<HostedType<?, ?, ?>> all = new ArrayList<>(hosted);
    for (HostedType<?, ?, ?> type : all()) {
      if (free.contains(type.type().name())) {
        all.add(type);
      }
    }
    return List.copyOf(all);
  }
}
