package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.protocol.Frame;
import java.util.List;

/** Presence in rooms. Gateways keep it for a session only, so it is repeated in each. */
final class Rooms {
  private Rooms() {}

  static void announce(SyncStep step, Frame.Presence presence) {
    EntityName room = new EntityName(presence.type(), presence.id());
    step.rooms =
        presence.state() == null ? step.rooms.remove(room) : step.rooms.put(room, presence);
    if (step.session != null) {
      send(step, presence);
    }
  }

  static void rejoin(SyncStep step) {
    step.rooms.forEach((room, presence) -> send(step, presence));
  }

  private static void send(SyncStep step, Frame.Presence presence) {
    step.send(new Effect.Send(step.link, presence));
  }

  static void disconnected(SyncStep step) {
    if (step.session != null) {
      step.rooms.forEach((room, presence) -> step.publish(new News.Peers(room, List.of())));
    }
  }
}
