package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupCheck;
import dev.converge.node.access.GroupQuery;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks each state that is sent to a user under access rules. An entity that the user may not read
 * looks like one that does not exist. Thread-safe.
 */
final class UserStates {
  private static final Frame.Problem BY_ANCESTOR =
      Frame.Problem.of(Frame.Problem.UNAVAILABLE, "an ancestor of the entity cannot be read");

  private static final Encoded UNREAD =
      new Encoded(
          EntityState.shown("", "", "", 0, NullNode.getInstance()),
          SessionToken.EMPTY,
          null,
          0,
          false);

  private final GatewayNode node;
  private final Function<String, CompletionStage<Encoded>> source;

  /** Decides by the entities with all that their hosts have committed before each read. */
  UserStates(GatewayNode node, EncodedStates states) {
    this(
        node,
        key ->
            node.refresh(Set.of(node.layout().partitionOf(Keys.idOf(key))), VersionVector.empty())
                .thenCompose(_ -> states.latest(key, false)));
  }

  UserStates(GatewayNode node, Function<String, CompletionStage<Encoded>> source) {
    this.node = node;
    this.source = source;
  }

  /** An entity with its ancestors, as far as they could be read. */
  private record Lineage(Encoded read, Chain chain, List<Encoded> above) {}

  /** Returns a state with only the user's groups as its readers, or the notice that it is gone. */
  CompletionStage<Encoded> shownTo(GroupCheck check, String key, Encoded read) {
    return check
        .after(lineage(key, read), (lineage, user) -> decide(user, lineage, _ -> {}))
        .thenCompose(shown -> shown);
  }

  /**
   * Works like {@link #shownTo(GroupCheck, String, Encoded)} for one of the states of a page, whose
   * caller has to {@linkplain GroupCheck#confirm confirm} the groups at the end.
   *
   * @param decidedBy gets the positions of the ancestors' events, if the entity has a parent
   */
  CompletionStage<Encoded> shownTo(
      User user, String key, Encoded read, Consumer<SessionToken> decidedBy) {
    return lineage(key, read).thenCompose(lineage -> decide(user, lineage, decidedBy));
  }

  private CompletionStage<Lineage> lineage(String key, Encoded read) {
    // They are read after the state, so that none is older.
    List<Encoded> above = new ArrayList<>();
    return Chain.of(linkOf(key, read))
        .completeAsync(ancestor ->
            source
                .apply(ancestor)
                .thenApply(next -> {
                  above.add(next);
                  return next.state().problem() == null
                      ? linkOf(ancestor, next)
                      : Chain.Link.none(ancestor);
                }))
        .thenApply(chain -> new Lineage(read, chain, above));
  }

  private CompletionStage<Encoded> decide(
      User user, Lineage lineage, Consumer<SessionToken> decidedBy) {
    Encoded read = lineage.read();
    Chain chain = lineage.chain();
    String key = chain.links().get(0).key();
    if (read.state().problem() != null && chain.links().get(0).parent() == null) {
      return problemFor(user, key, read);
    }
    SessionToken seen = SessionToken.EMPTY;
    for (Encoded ancestor : lineage.above()) {
      if (ancestor.state().problem() != null) {
        return problemFor(user, key, ancestor);
      }
      seen = seen.merge(ancestor.seen());
    }
    if (chain.links().size() > 1) {
      decidedBy.accept(seen);
    }
    Set<String> shared = new HashSet<>(chain.readers());
    shared.retainAll(user.groups());
    return completedFuture(shared.isEmpty() ? gone(key, read) : read.decidedBy(seen, shared));
  }

  private Chain.Link linkOf(String key, Encoded read) {
    Chain.Link link = read.link();
    if (link != null) {
      return link;
    }
    return read.state().erased() != null && !isLike(key)
        ? Chain.Link.none(key)
        : node.rules().link(Keys.typeOf(key), Keys.idOf(key), null);
  }

  private boolean isLike(String key) {
    return node.rules().parent(Keys.typeOf(key)).filter(Parent::isLike).isPresent();
  }

  /** Returns whether a user may read an entity that is not deleted. */
  CompletionStage<Boolean> mayJoin(GroupCheck check, String key) {
    // The state of a text changes with every key stroke, and does not matter here.
    CompletionStage<Encoded> own = isLike(key) ? completedFuture(UNREAD) : source.apply(key);
    return own.thenCompose(read -> shownTo(check, key, read))
        .thenApply(shown -> !shown.state().gone() && linkOf(key, shown).status() != Status.DELETED);
  }

  /**
   * Tells the problem of an entity or its ancestor only to those who could read that one when it
   * was last indexed. Other readers of the entity learn only that it is unavailable.
   */
  private CompletionStage<Encoded> problemFor(User user, String key, Encoded failed) {
    String cause = Keys.key(failed.state().type(), failed.state().id());
    return node.groups()
        .read(partitionOf(key), new GroupQuery.Outside(user.groups(), List.of(cause, key)))
        .thenApply(outside -> {
          if (!outside.contains(cause)) {
            return Encoded.failed(key, Objects.requireNonNull(failed.state().problem()));
          }
          return outside.contains(key) ? gone(key, failed) : Encoded.failed(key, BY_ANCESTOR);
        });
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
