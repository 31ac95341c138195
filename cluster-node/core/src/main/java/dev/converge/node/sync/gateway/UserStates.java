package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.EntityState;
import dev.converge.node.access.GroupQuery;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.wire.Keys;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Checks each state that is sent to a user under access rules. An entity that the user may not read
 * looks like one that does not exist. Thread-safe.
 */
final class UserStates {
  private final GatewayNode node;
  private final EncodedStates states;

  UserStates(GatewayNode node, EncodedStates states) {
    this.node = node;
    this.states = states;
  }

  /** Returns a state with only the user's groups as its readers, or the notice that it is gone. */
  CompletionStage<Encoded> shownTo(User user, String key, Encoded read) {
    String type = Keys.typeOf(key);
    String deciding = node.rules().decidingType(type);
    // Read after the state, so that it is never older.
    CompletionStage<Encoded> decider =
        deciding.equals(type) ? completedFuture(read) : present(Keys.key(deciding, Keys.idOf(key)));
    return decider.thenCompose(
        by -> {
          if (by.state().problem() != null) {
            return problemFor(user, key, by);
          }
          Set<String> shared = new HashSet<>(by.readers());
          shared.retainAll(user.groups());
          boolean isHidden = shared.isEmpty() || (by.isDeleted() && !deciding.equals(type));
          return completedFuture(isHidden ? gone(key, read) : read.decidedBy(by, shared));
        });
  }

  /** Returns an entity with all that its host has committed before the call. */
  CompletionStage<Encoded> present(String key) {
    return node.refresh(Set.of(partitionOf(key)), VersionVector.empty())
        .thenCompose(fresh -> states.latest(key, false));
  }

  /** Tells a problem only to those who could read the deciding entity when it was last indexed. */
  private CompletionStage<Encoded> problemFor(User user, String key, Encoded failed) {
    List<String> decider = List.of(Keys.key(failed.state().type(), failed.state().id()));
    return node.groups()
        .read(partitionOf(key), new GroupQuery.Outside(user.groups(), decider))
        .thenApply(
            outside ->
                outside.isEmpty()
                    ? Encoded.failed(key, Objects.requireNonNull(failed.state().problem()))
                    : gone(key, failed));
  }

  /** The notice has the partition's positions, as the entity's own would show that it exists. */
  private Encoded gone(String key, Encoded read) {
    int number = partitionOf(key);
    GatewayPartition partition = node.find(number).orElseThrow(() -> node.unavailable(number));
    SessionToken seen = SessionToken.of(partition.held()).merge(read.seen());
    return new Encoded(
        EntityState.gone(Keys.typeOf(key), Keys.idOf(key), seen.text()), seen, null, 0, false);
  }

  private int partitionOf(String key) {
    return node.layout().partitionOf(Keys.idOf(key));
  }
}
