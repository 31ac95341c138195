package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Frame;
import java.util.List;

/** Presence in rooms. Gateways keep it for a session only, so it is repeated in each. */
final class Rooms {
  private Rooms() {}

  static void announce(Turn turn, Frame.Presence presence) {
    EntityName room = new EntityName(presence.type(), presence.id());
    turn.rooms =
        presence.state() == null ? turn.rooms.remove(room) : turn.rooms.put(room, presence);
    if (turn.session != null) {
      send(turn, turn.session, presence);
    }
  }

  static void rejoin(Turn turn, Session session) {
    turn.rooms.forEach((room, presence) -> send(turn, session, presence));
  }

  private static void send(Turn turn, Session session, Frame.Presence presence) {
    if (session.can(Capabilities.PRESENCE)) {
      turn.send(new Effect.Send(turn.link, presence));
    }
  }

  static void disconnected(Turn turn) {
    if (turn.session != null) {
      turn.rooms.forEach((room, presence) -> turn.tell(new News.Peers(room, List.of())));
    }
  }
}
