package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.SessionToken;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Makes a list of changes contain every batch completely or not at all. An entity that a batch may
 * have changed since the list began is read as it was then. Waiting for the other parts instead
 * would never end under steady batches. An instance serves one page. Thread-safe.
 */
final class ConsistentPage {
  /** Stands for an entity that a user could not read yet when the list began. */
  static final Encoded LATER =
      new Encoded(EntityState.gone("", "", ""), SessionToken.EMPTY, null, 0, false);

  /** A factor, so that a device on a slow link can still make the response small enough. */
  private static final int STRETCH = 8;

  private static final int MAX_ROOM = 1 << 20;

  private final GatewayNode node;
  private final EncodedStates states;
  private final OpenSession open;
  private final SyncCursor from;
  private final SessionToken upTo;
  private final boolean mayRewind;
  private final boolean hasNewGroups;

  private volatile boolean isTorn;
  private volatile boolean isOutdated;

  /**
   * Creates the page of a list that ends at {@code upTo}.
   *
   * @param mayRewind false if the list began in another session, so that it cannot be consistent
   */
  ConsistentPage(
      GatewayNode node,
      EncodedStates states,
      OpenSession open,
      SyncCursor from,
      SessionToken upTo,
      boolean mayRewind,
      boolean hasNewGroups) {
    this.node = node;
    this.states = states;
    this.open = open;
    this.from = from;
    this.upTo = upTo;
    this.mayRewind = mayRewind;
    this.hasNewGroups = hasNewGroups;
    this.isTorn = !mayRewind;
  }

  /** Returns whether the list may contain part of a batch, so that another has to follow. */
  boolean isTorn() {
    return isTorn;
  }

  /** Returns whether newer states than those of the page are known to exist. */
  boolean isOutdated() {
    return isOutdated;
  }

  /**
   * Returns whether the device must not store an entity's state without the others. It must not
   * reject a response with new groups, because its old cursor would not record that it has them.
   */
  boolean isTogether(String key) {
    return !hasNewGroups && hasBatch(key);
  }

  /** Returns false if the cursor is so old that every entity counts as changed by a batch. */
  boolean knowsBatches(String key) {
    return recent(key).reaches(from.token().positions());
  }

  private boolean hasBatch(String key) {
    return from.page() == null
        && !from.token().equals(SessionToken.EMPTY)
        && recent(key).mayHaveBatch(key, from.token().positions());
  }

  /** Returns the size of the page, which is greater if that may keep a batch in one response. */
  int room(KeyPage listing, int wanted) {
    return listing.end() == null && listing.keys().stream().anyMatch(this::hasBatch)
        ? (int) Math.max(wanted, Math.min(MAX_ROOM, (long) wanted * STRETCH))
        : wanted;
  }

  /**
   * Returns an entity as it was when the list began.
   *
   * @param latest its present state, as the caller may see it
   * @param user if not null, must have been able to read it then too, as history has its own rule
   */
  CompletionStage<Encoded> rewound(String key, Encoded latest, @Nullable User user) {
    if (!mayRewind || latest.state().state() == null || !mayHaveLaterBatch(key, latest)) {
      return completedFuture(latest);
    }
    isOutdated = true;
    return states
        .at(key, open.hasCode(Keys.typeOf(key)), upTo)
        .thenCompose(then -> {
          if (then.state().problem() != null) {
            isTorn = true;
            return completedFuture(latest);
          }
          return user == null ? completedFuture(then) : shownTo(user, key, then, latest);
        });
  }

  private CompletionStage<Encoded> shownTo(User user, String key, Encoded then, Encoded latest) {
    return new UserStates(node, ancestor -> states.at(ancestor, false, upTo))
        .shownTo(user, key, then, _ -> {})
        .thenApply(shown -> {
          if (shown.state().problem() != null) {
            isTorn = true;
            return latest;
          }
          return shown.state().gone() ? LATER : then.decidedBy(latest.seen(), latest.readers());
        });
  }

  private boolean mayHaveLaterBatch(String key, Encoded latest) {
    if (upTo.covers(latest.seen())) {
      return false;
    }
    // For a user, latest.seen() includes the ancestors.
    SessionToken seen = SessionToken.parse(latest.state().seen());
    RecentChanges recent = recent(key);
    return !upTo.covers(seen)
        && (!recent.upTo().covers(seen.positions()) || recent.mayHaveBatch(key, upTo.positions()));
  }

  private RecentChanges recent(String key) {
    int number = node.layout().partitionOf(Keys.idOf(key));
    return node.find(number).orElseThrow(() -> node.unavailable(number)).recent();
  }
}
