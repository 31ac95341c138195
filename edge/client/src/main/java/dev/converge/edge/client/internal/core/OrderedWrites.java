package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.protocol.internal.Capabilities;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of writes that determines whether another write must stay in order with one of them. Writes
 * to one entity always must. Under access rules, so must writes with the same id, which {@code
 * like} may connect, and a write that grants groups stays in order with all others. Not
 * thread-safe.
 */
final class OrderedWrites {
  private final SyncStep step;

  /** Null unless access rules apply. */
  private final @Nullable Session governed;

  /** The entities whose writes concern no other entity. */
  private final Set<EntityName> isolated = new HashSet<>();

  private final Set<String> ids = new HashSet<>();
  private boolean hasGrant;

  OrderedWrites(SyncStep step) {
    this.step = step;
    this.governed = Groups.govern(step) ? step.session : null;
  }

  /**
   * Has the writes that another gateway has applied sent before the later ones that they may
   * permit. A gateway up to 0.5.0 that lacks a parent or a membership would refuse those.
   */
  static void resendPermissions(SyncStep step) {
    OrderedWrites order = new OrderedWrites(step);
    Session session = order.governed;
    if (session == null) {
      return;
    }
    Map<String, Set<String>> laterTypesById = new HashMap<>();
    List<Queued> open = step.queue.open();
    for (int i = open.size() - 1; i >= 0; i--) {
      Queued write = open.get(i);
      EntityName name = write.entity();
      if (write.place() == null) {
        laterTypesById.computeIfAbsent(name.id(), id -> new HashSet<>()).add(name.type());
      } else if (write.status() == Status.APPLIED
          && !step.isVerified(write)
          && (order.grants(write)
              || laterTypesById.getOrDefault(name.id(), Set.of()).stream()
                  .anyMatch(type -> !type.equals(name.type())))) {
        session = session.lacking(write.seq());
      }
    }
    step.session = session;
  }

  boolean includes(Queued write) {
    return isolated.contains(write.entity())
        || hasGrant
        || ids.contains(write.entity().id())
        || (!ids.isEmpty() && grants(write));
  }

  void add(Queued write) {
    if (governed == null) {
      isolated.add(write.entity());
    } else {
      ids.add(write.entity().id());
      hasGrant |= grants(write);
    }
  }

  /**
   * Adds a write, or the parts of a batch, that cannot be sent now. What waits for an upgrade or
   * for the application may do so for days, and therefore holds up only its own entities.
   */
  void addWaiting(List<Queued> unit) {
    if (unit.stream().anyMatch(this::isIsolated)) {
      unit.forEach(write -> isolated.add(write.entity()));
    } else {
      unit.forEach(this::add);
    }
  }

  private boolean isIsolated(Queued write) {
    Queued needed = Dependencies.awaited(step, write);
    return governed == null
        || isolated.contains(write.entity())
        || !governed.welcome().types().containsKey(write.entity().type())
        || !Planner.isRead(write, governed)
        || (needed != null
            && (needed.status() == Status.ASKED || isolated.contains(needed.entity())));
  }

  private boolean grants(Queued write) {
    return governed != null && governed.can(Capabilities.grants(write.entity().type()));
  }
}
