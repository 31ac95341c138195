package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.UserGroups;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;

/**
 * Keeps users in the rooms of only those live entities that they may read. Like a state, a list of
 * peers is checked after it has been read. A member that cannot be checked, because the index of
 * groups lags, keeps its session and its last list, but neither sees changes nor is seen.
 * Thread-safe.
 */
final class RoomAccess {
  private static final Frame.Problem UNCHECKED =
      Frame.Problem.passing(
          Frame.Problem.OVERLOADED,
          "this node cannot check the user's access to a room now; retry, or use another node",
          1_000);

  private final GatewayNode node;
  private final UserStates checks;
  private final Rooms rooms;
  private final Sessions sessions;
  private final DeniedJoins denied = new DeniedJoins();

  RoomAccess(GatewayNode node, EncodedStates states, Rooms rooms, Sessions sessions) {
    this.node = node;
    this.checks = new UserStates(node, states);
    this.rooms = rooms;
    this.sessions = sessions;
  }

  /** Leaves a room, or joins or updates it if the user may read its entity. */
  CompletionStage<Frame> take(OpenSession open, User user, Frame.Presence presence) {
    String room = Keys.key(presence.type(), presence.id());
    JsonNode state = presence.state();
    synchronized (denied) {
      denied.remove(open, room);
      if (state == null) {
        return CompletableFuture.completedFuture(rooms.take(open, presence));
      }
    }
    return mayRead(user, room)
        .<Frame>thenCompose(may -> {
          if (may) {
            Frame.Peers list = rooms.take(open, presence);
            return mayShow(open, user, list).thenApply(is -> is ? list : rooms.shownTo(open, room));
          }
          rooms.evict(open, room);
          retryLater(open, room, state);
          return CompletableFuture.completedFuture(
              new Frame.Peers(presence.type(), presence.id(), List.of(), true));
        })
        .exceptionallyCompose(error -> {
          if (!UserGroups.isLag(error)) {
            return CompletableFuture.failedFuture(error);
          }
          rooms.setHidden(open, room, true);
          retryLater(open, room, state);
          return CompletableFuture.completedFuture(rooms.shownTo(open, room));
        });
  }

  /** Takes the lists that have changed for a session, without those that it may not see. */
  CompletionStage<List<Frame>> takeChanges(OpenSession open) {
    User user = open.who().user().orElse(null);
    CompletionStage<List<Frame>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (Frame.Peers list : rooms.takeChanges(open)) {
      all =
          all.thenCombine(
              user == null ? CompletableFuture.completedFuture(true) : mayShow(open, user, list),
              (frames, may) -> {
                if (may) {
                  frames.add(list);
                }
                return frames;
              });
    }
    return all;
  }

  private CompletionStage<Boolean> mayShow(OpenSession open, User user, Frame.Peers list) {
    String room = Keys.key(list.type(), list.id());
    if (list.denied()) {
      return CompletableFuture.completedFuture(true);
    }
    return review(open, user, room)
        .thenApply(may -> {
          if (may) {
            rooms.show(open, room, list);
          }
          return may;
        });
  }

  private void retryLater(OpenSession open, String room, JsonNode state) {
    CallerQuota.Holding memory = rooms.reserve(open, room, state);
    if (memory != null) {
      Frame.Presence presence = new Frame.Presence(Keys.typeOf(room), Keys.idOf(room), state);
      denied.add(new DeniedJoins.Join(open, room, presence, memory));
    }
  }

  /** Evicts a member until access returns. The lock keeps a device that leaves from returning. */
  private void suspend(OpenSession open, String room) {
    synchronized (denied) {
      JsonNode state = rooms.evict(open, room);
      if (state != null) {
        retryLater(open, room, state);
      }
    }
  }

  /** Admits the users whose requests were denied, and who may read the entity by now. */
  void retryDenied() {
    for (DeniedJoins.Join join : denied.pending()) {
      mayRead(join.session().who().user().orElseThrow(), join.room())
          .thenAccept(may -> {
            if (may) {
              denied.complete(join, () -> admit(join));
            }
          });
    }
  }

  private void admit(DeniedJoins.Join join) {
    rooms.take(join.session(), join.presence());
    join.session().state().roomChanged(join.room());
  }

  private CompletionStage<Boolean> mayRead(User user, String room) {
    return checks.mayJoin(node.groups().check(user), room);
  }

  /** Checks the memberships again that {@code which} selects by user id and entity id. */
  void review(BiPredicate<String, String> which) {
    rooms
        .memberships()
        .forEach((open, joined) -> {
          User user = open.who().user().orElse(null);
          for (String room : joined) {
            if (user != null && which.test(user.id(), Keys.idOf(room))) {
              review(open, user, room);
            }
          }
        });
  }

  /** Checks a member, and returns whether it certainly has access. Does not fail. */
  private CompletionStage<Boolean> review(OpenSession open, User user, String room) {
    return Failures.attempt(() -> mayRead(user, room))
        .handle((may, error) -> {
          if (error == null && may) {
            rooms.setHidden(open, room, false);
            return true;
          }
          if (error == null) {
            suspend(open, room);
          } else if (Failures.cause(error) instanceof ReadDeferredException
              || UserGroups.isLag(error)) {
            rooms.setHidden(open, room, true);
          } else {
            sessions.end(open, UNCHECKED);
          }
          return false;
        });
  }
}
