package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.Interest;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.Subscription;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.gateway.SessionFeed.Access;
import dev.converge.node.sync.gateway.SessionFeed.Sent;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.LastBatch;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.storage.FastPath;
import dev.converge.replica.sql.IdOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The long poll of a session that is up to date. It takes its keys from the {@link SessionFeed}, so
 * it needs no query, no turn and no timer of its own. It sends only a few small, plain states, and
 * gives up on anything else, which {@link ChangeLists} then lists. Used by one thread at a time.
 */
final class RoutedPoll {
  /** The most bytes of states in a response. Larger ones wait for their caller's turn. */
  private static final int MOST_BYTES = 16 << 10;

  private final CompletableFuture<Frame.@Nullable Changes> response = new CompletableFuture<>();
  private final GatewayNode node;
  private final EncodedStates states;
  private final OpenSession open;
  private final SessionFeed feed;
  private final SelectedPartitions wanted;
  private final SyncCursor from;
  private final @Nullable Access access;
  private final long ask;
  private final int room;
  private final boolean mayDefer;
  private long until;

  private CompletableFuture<Void> wake = CompletableFuture.allOf();
  private List<Subscription> subscriptions = List.of();
  private VersionVector upTo = VersionVector.empty();
  private long finalTo;

  /** The final time at the last look, which holds once the routers have reached {@link #held}. */
  private long nextFinalTo;

  private VersionVector held = VersionVector.empty();
  private boolean hasLookedAgain;
  private boolean hasAwaitedIndex;
  private boolean hasAwaitedVerdicts;
  private boolean hasAwaitedMajority;

  /**
   * Creates a poll that ends at a time of {@link System#nanoTime}.
   *
   * @param from a verified cursor between two lists
   */
  RoutedPoll(
      GatewayNode node,
      EncodedStates states,
      OpenSession open,
      SessionFeed feed,
      Sent from,
      Frame.Got got,
      ResponseLimits limits,
      long until) {
    this.node = node;
    this.states = states;
    this.open = open;
    this.feed = feed;
    this.wanted = feed.wanted;
    this.from = from.cursor();
    this.access = from.access();
    this.nextFinalTo = from.finalTo();
    this.ask = got.ask();
    this.room = Math.min(limits.room(got), MOST_BYTES);
    this.mayDefer = !limits.deferral().isZero();
    this.until = until;
  }

  /**
   * Responds to a change, a notification or the deadline. Yields null if it gives up, and fails
   * only with a fatal error.
   */
  CompletionStage<Frame.@Nullable Changes> run() {
    if (feed.isPolling.compareAndSet(false, true)) {
      after(wake, this::look);
    } else {
      response.complete(null);
    }
    return response;
  }

  /** A step that fails gives up: the list meets the same fault, and knows how to report it. */
  private void after(CompletionStage<?> stage, Runnable step) {
    stage.whenComplete((_, error) -> {
      if (error != null) {
        failed(error);
        return;
      }
      try {
        step.run();
      } catch (RuntimeException | Error e) {
        failed(e);
      }
    });
  }

  private void failed(Throwable error) {
    try {
      FastPath.ROUTED_POLL.failed(open, error);
    } catch (VirtualMachineError fatal) {
      response.completeExceptionally(fatal);
    }
    end(null);
  }

  private void afterAll(List<? extends CompletableFuture<?>> stages, Runnable step) {
    after(
        stages.size() == 1
            ? stages.get(0)
            : CompletableFuture.allOf(stages.toArray(new CompletableFuture<?>[0])),
        step);
  }

  private void end(Frame.@Nullable Changes changes) {
    wake.complete(null);
    feed.isPolling.set(false);
    response.complete(changes);
  }

  private void look() {
    wake.complete(null);
    wake = feed.next(from);
    subscriptions = feed.subscriptions(access == null ? Interest.NO_RULES : access.user().groups());
    if (subscriptions.isEmpty() || !feed.isCurrent() || wanted.isJoining() || hasComparisons()) {
      end(null);
      return;
    }
    readPositions(); // first, so that the keys include all events up to them
    wanted.requestFinality();
    List<CompletableFuture<Optional<List<String>>>> found = new ArrayList<>(subscriptions.size());
    subscriptions.forEach(part -> found.add(part.after(from.token().positions())));
    afterAll(found, () -> take(found));
  }

  private boolean hasComparisons() {
    return access != null
        && (!open.comparisons().ahead().isEmpty()
            || (open.can(Capabilities.GROUPS)
                && open.comparisons().isDue(wanted.want(), node.groups().notifier().openings())));
  }

  private void readPositions() {
    long present = wanted.finalTo();
    VersionVector rows = VersionVector.empty();
    upTo = VersionVector.empty();
    for (int i = 0; i < subscriptions.size(); i++) {
      GatewayPartition partition = wanted.parts().get(i).partition();
      partition.requireConfirmed();
      rows = access == null ? rows : rows.merge(partition.held());
      upTo = upTo.merge(subscriptions.get(i).router().upTo());
    }
    // The index of groups lags, and a final time must not include events that the response lacks.
    finalTo = upTo.covers(rows) ? present : upTo.covers(held) ? nextFinalTo : finalTo;
    nextFinalTo = present;
    held = rows;
  }

  private void take(List<CompletableFuture<Optional<List<String>>>> found) {
    List<String> keys = new ArrayList<>(2);
    for (CompletableFuture<Optional<List<String>>> part : found) {
      if (part.join().isEmpty()) {
        end(null);
        return;
      }
      keys.addAll(part.join().orElseThrow());
    }
    if (keys.isEmpty() && mayWait()) {
      withSameGroups(() -> {
        feed.alarm.set(wake, until);
        await();
      });
    } else if (keys.isEmpty() && !hasAwaitedIndex && !upTo.covers(held)) {
      awaitIndex();
    } else if (!keys.isEmpty() && !hasLookedAgain && haveRoutersMoved()) {
      // A key beyond the new cursor would be sent twice. Under load the routers never rest.
      hasLookedAgain = true;
      look();
    } else {
      read(keys);
    }
  }

  private boolean haveRoutersMoved() {
    return subscriptions.stream().anyMatch(part -> !upTo.covers(part.router().upTo()));
  }

  private boolean mayWait() {
    return until - System.nanoTime() > 0 && !open.state().hasNotifications();
  }

  /** Gives up unless the user still has the groups that the cursor records. */
  private void withSameGroups(Runnable step) {
    Access known = access;
    if (known == null) {
      step.run();
      return;
    }
    CompletableFuture<Boolean> isSame =
        node.groups()
            .check(open.who().user().orElseThrow(), known.stamps())
            .after(
                CompletableFuture.allOf(), (_, user) -> user.groups().equals(known.user().groups()))
            .toCompletableFuture();
    after(
        isSame,
        () -> {
          if (isSame.join()) {
            step.run();
          } else {
            end(null);
          }
        });
  }

  /** Lets the notice that a write is safe travel with its state, without hurrying the index. */
  private void awaitIndex() {
    hasAwaitedIndex = true;
    List<CompletableFuture<Void>> reached = new ArrayList<>();
    for (int i = 0; i < subscriptions.size(); i++) {
      VersionVector rows = wanted.parts().get(i).partition().held();
      reached.add(
          subscriptions
              .get(i)
              .router()
              .reach(rows)
              .orTimeout(LastBatch.WAIT_MILLIS, TimeUnit.MILLISECONDS));
    }
    afterAll(reached, this::look);
  }

  private void await() {
    CompletableFuture<Void> awaited = wake;
    open.state().wakeOnNotification(awaited);
    after(
        awaited,
        () -> {
          if (!open.state().forget(awaited)) {
            until = System.nanoTime();
          }
          look();
        });
  }

  private void read(List<String> keys) {
    // Cached states are as new as the recent changes, which may be told of a commit after the
    // index.
    if (keys.size() > open.statesPerRound() || (access != null && !wanted.upTo().covers(upTo))) {
      end(null);
      return;
    }
    keys.sort(IdOrder.BY_CODE_POINT);
    List<CompletableFuture<Encoded>> reads = new ArrayList<>(keys.size());
    AtomicBoolean isAheadOfIndex = new AtomicBoolean();
    for (String key : keys) {
      if (!open.who().scopes().hasEntity(Keys.typeOf(key), Keys.idOf(key))) {
        end(null);
        return;
      }
      reads.add(read(key, isAheadOfIndex));
    }
    afterAll(
        reads,
        () -> {
          if (isAheadOfIndex.get() || !arePlain(keys, reads)) {
            end(null);
          } else if (keys.size() != 1 || !mayWait() || !awaitsOwnWrite(reads.get(0).join())) {
            withSameGroups(() -> end(changes(keys, reads)));
          }
        });
  }

  /** Reads an entity as the caller may see it. For the flag, see {@link UserPage#decided}. */
  private CompletableFuture<Encoded> read(String key, AtomicBoolean isAheadOfIndex) {
    CompletableFuture<Encoded> latest = states.latest(key, open.hasCode(Keys.typeOf(key)));
    if (access == null) {
      return latest;
    }
    User user = access.user();
    Consumer<SessionToken> decidedBy =
        ancestors -> isAheadOfIndex.compareAndSet(false, !upTo.covers(ancestors.positions()));
    return latest.thenCompose(
        state -> new UserStates(node, states).shownTo(user, key, state, decidedBy));
  }

  /**
   * Holds back a response that would only return the device's own write, so that it can also say
   * that the write is safe. That saves one poll for each write. Any other change ends the wait.
   */
  private boolean awaitsOwnWrite(Encoded state) {
    CompletableFuture<Void> awaited = wake;
    if (!hasAwaitedVerdicts && !open.lastBatch().hasResponded()) {
      hasAwaitedVerdicts = true;
      open.lastBatch().afterResponse().thenRun(() -> awaited.complete(null));
    } else if (mayDefer && !hasAwaitedMajority && endsWithUnsafeWrite(state)) {
      hasAwaitedMajority = true;
      awaited.completeOnTimeout(null, LastBatch.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      return false;
    }
    await();
    return true;
  }

  private boolean endsWithUnsafeWrite(Encoded state) {
    List<Dot> news = state.seen().positions().lastDots();
    news.removeIf(event -> event.sequence() <= from.token().positions().get(event.replica()));
    return news.size() == 1 && open.with(session -> session.isUnsafe(news.get(0)));
  }

  private boolean arePlain(List<String> keys, List<CompletableFuture<Encoded>> reads) {
    long size = 0;
    for (int i = 0; i < keys.size(); i++) {
      Encoded state = reads.get(i).join();
      size += ChangesPage.ENVELOPE + keys.get(i).length() + state.size();
      if (size > room || !isPlain(keys.get(i), state)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a state exists, meets the conditions, and contains no part of a batch. */
  private boolean isPlain(String key, Encoded state) {
    if (state.state().state() == null || !state.meetsConditions(open)) {
      return false;
    }
    if (!open.isDevice()) {
      return true;
    }
    RecentChanges recent = node.findFor(Keys.idOf(key)).map(GatewayPartition::recent).orElse(null);
    return recent != null
        && recent.upTo().covers(state.seen().positions())
        && !recent.mayHaveBatch(key, from.token().positions());
  }

  private Frame.@Nullable Changes changes(
      List<String> keys, List<CompletableFuture<Encoded>> reads) {
    if (!wanted.isCurrent()) {
      return null;
    }
    ResponseStates added = states.newResponse(open);
    List<EntityState> items = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      Encoded state = reads.get(i).join();
      // Under access rules an entity's groups can change without an event of its own.
      if (access != null || !from.token().covers(state.seen())) {
        items.add(added.add(keys.get(i), state, false));
      }
    }
    if (items.isEmpty() && !keys.isEmpty()) {
      return null; // the cursor is ahead of this node, and the poll has to go on waiting
    }
    SessionToken token = SessionToken.of(upTo);
    SyncCursor reached = from.advancedTo(token, open, node.now());
    String text = access == null ? reached.text() : reached.text() + access.text();
    feed.sent(new Sent(text, reached, finalTo, access));
    added.sent();
    return new Frame.Changes(
        ask, items, text, finalTo, false, null, null, wanted.isLaggingFor(open, token));
  }
}
