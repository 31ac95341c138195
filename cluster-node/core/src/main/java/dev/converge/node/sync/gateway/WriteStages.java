package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.WriteItem;
import dev.converge.node.security.access.AccessRules;
import dev.converge.pekko.wire.Keys;
import java.util.ArrayList;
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
    Set<String> deciders = new HashSet<>();
    Set<String> followed = new HashSet<>();
    boolean hasGranted = true;
    for (WriteItem item : items) {
      String deciding = rules.decidingType(item.type());
      String decider = Keys.key(deciding, item.id());
      // The guard of such a write first reads another entity, so a later write could overtake it.
      boolean follows = !deciding.equals(item.type());
      // An earlier write that has to be sent again must not find the groups changed.
      boolean grants = rules.grantingTypes().contains(item.type());
      if (hasGranted
          || grants
          || followed.contains(decider)
          || (follows && deciders.contains(decider))) {
        stages.add(new ArrayList<>());
        deciders.clear();
        followed.clear();
      }
      stages.get(stages.size() - 1).add(item);
      (follows ? followed : deciders).add(decider);
      hasGranted = grants;
    }
    return stages;
  }
}
