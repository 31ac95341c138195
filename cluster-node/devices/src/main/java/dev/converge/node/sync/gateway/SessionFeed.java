package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.ChangeRouter;
import dev.converge.node.changes.Interest;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.Subscription;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionState;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * What a session keeps between its requests for changes: its subscriptions, its user's groups, and
 * the last cursor in parsed form. It lasts as long as the filters and partitions. Thread-safe.
 */
final class SessionFeed implements SessionState.Attachment {
  /**
   * A cursor that was sent at the end of a list.
   *
   * @param access null without access rules
   */
  record Sent(String text, SyncCursor cursor, long finalTo, @Nullable Access access) {}

  /** The {@link GroupCursor} of a device that has all its user's groups, its text and its token. */
  record Access(User user, GroupCursor held, String text, List<TimedPositions> stamps) {}

  /** A subscription for each part of {@link #wanted}; none while the user's groups are unknown. */
  private record Subscribed(Set<String> groups, List<Subscription> parts) {}

  final SelectedPartitions wanted;

  /** Belongs to the poll that has set {@link #isPolling}. */
  final Alarm alarm = new Alarm();

  final AtomicBoolean isPolling = new AtomicBoolean();
  private final GatewayNode node;
  private final EncodedStates states;
  private final OpenSession open;
  private final List<Filter> filters;
  private final boolean hasRules;
  private final boolean hasConditions;
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>(1);
  private volatile Subscribed subscribed = new Subscribed(Set.of(), List.of());
  private volatile @Nullable Sent sent;
  private volatile boolean isClosed;

  private SessionFeed(GatewayNode node, EncodedStates states, OpenSession open) {
    this.node = node;
    this.states = states;
    this.open = open;
    this.wanted =
        new SelectedPartitions(node, open.with(GatewaySession::want), KeySelection.NOTHING);
    this.filters = open.hello().want();
    this.hasRules = open.who().user().isPresent();
    this.hasConditions = new Interest(wanted.want(), filters, Set.of()).hasConditions();
  }

  /** Returns the feed for a session's present filters and partitions. */
  static SessionFeed of(GatewayNode node, EncodedStates states, OpenSession open) {
    if (open.state().attachment() instanceof SessionFeed feed && feed.isCurrent()) {
      return feed;
    }
    SessionFeed feed = new SessionFeed(node, states, open);
    if (!feed.hasRules) {
      feed.regroup(Interest.NO_RULES);
    }
    open.state().attach(feed, feed.wanted.want());
    return feed;
  }

  /** Returns the session's last cursor if it has this text. */
  static @Nullable Sent lastSent(OpenSession open, @Nullable String text) {
    Sent last = open.state().attachment() instanceof SessionFeed feed ? feed.sent : null;
    return last != null && last.text().equals(text) ? last : null;
  }

  /** Works like {@link SyncCursor#parse}. */
  static SyncCursor cursor(OpenSession open, String text) {
    Sent last = lastSent(open, text);
    return last == null ? SyncCursor.parse(text) : last.cursor();
  }

  void sent(Sent cursor) {
    sent = cursor.cursor().token().equals(SessionToken.EMPTY) ? null : cursor;
  }

  /** Remembers the cursor of a page that goes to the device, and returns its frame. */
  Frame.Changes sent(ChangeLists.Page page) {
    Frame.Changes changes = page.changes();
    if (!changes.more()) {
      UserPage user = page.user();
      GroupCursor held = GroupCursor.parse(changes.from());
      Access access =
          user == null || held == null
              ? null
              : new Access(
                  user.user(),
                  held,
                  held.text(),
                  TimedPositions.parse(held.token(), node.layout()));
      sent(new Sent(changes.from(), SyncCursor.parse(changes.from()), changes.finalTo(), access));
    }
    return changes;
  }

  boolean isCurrent() {
    return !isClosed && wanted.isComplete() && wanted.isCurrent();
  }

  /**
   * Subscribes to other groups. The waiting polls look again, since they may have missed changes.
   */
  void regroup(Set<String> groups) {
    synchronized (this) {
      if (isClosed || groups.equals(subscribed.groups())) {
        return;
      }
      subscribed.parts().forEach(Subscription::close);
      List<Subscription> parts = new ArrayList<>(1);
      for (SelectedPartitions.Part part : wanted.parts()) {
        GatewayPartition partition = part.partition();
        ChangeRouter router =
            hasRules ? groupRouter(partition.id().number()) : partition.recent().router();
        parts.add(subscribe(router, part.want(), groups));
      }
      if (parts.isEmpty() && hasRules) {
        parts.add(subscribe(groupRouter(0), KeySelection.NOTHING, groups)); // for changed grants
      }
      subscribed = new Subscribed(groups, parts);
    }
    signal();
  }

  private ChangeRouter groupRouter(int partition) {
    return node.groups().notifier().router(partition);
  }

  private Subscription subscribe(ChangeRouter router, KeySelection want, Set<String> groups) {
    return router.subscribe(new Interest(want, filters, groups), states::shownAt, this::signal);
  }

  /**
   * Returns the subscription of each partition; none if they cannot name the keys for these groups.
   */
  List<Subscription> subscriptions(Set<String> groups) {
    Subscribed present = subscribed;
    // A worker learns only which groups have changed.
    boolean hasKeys = !(hasRules && node.isMirror()) && !wanted.parts().isEmpty();
    return hasKeys && present.groups().equals(groups) ? present.parts() : List.of();
  }

  /** Works like {@link Subscription#after} in one partition. */
  CompletionStage<Optional<List<String>>> after(
      GatewayPartition partition, SyncCursor from, Set<String> groups) {
    List<Subscription> parts = from.time() >= open.since() ? subscriptions(groups) : List.of();
    for (int i = 0; i < parts.size(); i++) {
      if (wanted.parts().get(i).partition() == partition) {
        return parts.get(i).after(from.token().positions());
      }
    }
    return completedFuture(Optional.empty());
  }

  /**
   * Completes at the next change that may concern the session. Call it before looking for changes,
   * and complete it if it is not needed.
   */
  CompletableFuture<Void> next(SyncCursor from) {
    CompletableFuture<Void> next = new CompletableFuture<>();
    synchronized (this) {
      if (isClosed) {
        return CompletableFuture.allOf();
      }
      waiting.removeIf(CompletableFuture::isDone);
      waiting.add(next);
    }
    List<Subscription> parts = subscribed.parts();
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).isIdle()) {
        parts
            .get(i)
            .start(
                hasConditions
                    ? seenIn(wanted.parts().get(i).partition(), from)
                    : VersionVector.empty());
      }
    }
    return next;
  }

  private VersionVector seenIn(GatewayPartition partition, SyncCursor from) {
    VersionVector seen =
        from.rows().merge(open.history().known()).merge(open.history().lastChecked());
    return partition.held().merge(partition.reachable(partition.id().own(seen)));
  }

  private void signal() {
    List<CompletableFuture<Void>> woken;
    synchronized (this) {
      woken = List.copyOf(waiting);
      waiting.clear();
    }
    woken.forEach(poll -> poll.complete(null));
  }

  /**
   * Has the entities {@linkplain Subscription#recheck rechecked} that a response takes past the
   * cursor.
   */
  void responded(Frame request, List<Frame> response) {
    for (Frame frame : hasConditions ? response : List.<Frame>of()) {
      switch (frame) {
        case Frame.Changes changes when !changes.items().isEmpty() -> {
          VersionVector reached = cursor(open, changes.from()).rows();
          changes.items().forEach(item -> recheck(item, reached));
        }
        case Frame.Answer answer when answer.item() != null ->
            recheck(answer.item(), VersionVector.empty());
        case Frame.Verdicts verdicts when request instanceof Frame.Write write -> {
          for (int i = 0; i < Math.min(verdicts.items().size(), write.items().size()); i++) {
            WriteItem item = write.items().get(i);
            recheck(item.type(), item.id(), verdicts.items().get(i).place(), VersionVector.empty());
          }
        }
        default -> {}
      }
    }
  }

  private void recheck(EntityState item, VersionVector reached) {
    // The token of a hidden or erased entity is the end of the logs, which cursors would chase.
    if (item.erased() == null && !(hasRules && item.gone())) {
      recheck(item.type(), item.id(), item.seen(), reached);
    }
  }

  private void recheck(String type, String id, @Nullable String token, VersionVector reached) {
    VersionVector seen =
        token == null || token.isEmpty() ? reached : SessionToken.parse(token).positions();
    if (!reached.covers(seen)) {
      subscriptions(subscribed.groups()).forEach(part -> part.recheck(Keys.key(type, id), seen));
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      subscribed.parts().forEach(Subscription::close);
    }
    alarm.close();
    signal();
  }
}
