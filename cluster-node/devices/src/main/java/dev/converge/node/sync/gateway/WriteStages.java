package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRules.Parent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Divides a user's batch where a write can change the right to make another one, so that the rules
 * see them in the order in which the user made them.
 */
final class WriteStages {
  private WriteStages() {}

  /** Returns consecutive parts of a batch. The writes of a part may run concurrently. */
  static List<List<WriteItem>> of(List<WriteItem> items, AccessRules rules) {
    List<List<WriteItem>> stages = new ArrayList<>();
    // Both hold keys, and the names of types where only a command's outcome tells the parent's id.
    Set<String> written = new HashSet<>();
    Set<String> needed = new HashSet<>();
    boolean hasGranted = true;
    for (WriteItem item : items) {
      List<String> writes = List.of(item.type(), Keys.key(item.type(), item.id()));
      Set<String> needs = needs(item.type(), item.id(), rules);
      // An earlier write that has to be sent again must not find the groups changed.
      boolean grants = rules.grantingTypes().contains(item.type());
      if (hasGranted
          || grants
          || !Collections.disjoint(needed, writes)
          || !Collections.disjoint(written, needs)) {
        stages.add(new ArrayList<>());
        written.clear();
        needed.clear();
      }
      stages.getLast().add(item);
      written.addAll(writes);
      needed.addAll(needs);
      hasGranted = grants;
    }
    return stages;
  }

  /** The guard of a child first reads its ancestors, so even its own next write could overtake. */
  private static Set<String> needs(String type, String id, AccessRules rules) {
    Set<String> needs = new HashSet<>();
    Parent parent = rules.parent(type).orElse(null);
    if (parent != null) {
      needs.add(Keys.key(type, id));
    }
    if (parent != null && parent.isLike()) {
      needs.add(Keys.key(parent.followed(), id));
      needs.addAll(rules.ancestorTypes(parent.followed()));
    } else {
      needs.addAll(rules.ancestorTypes(type));
    }
    return needs;
  }
}
