package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupCheck;
import dev.converge.node.access.UserGroups;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.ListMemory;
import dev.converge.node.sync.session.ListMemory.Start;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the next page of a device's list of changes: the states that it lacks, among the entities
 * that {@link ChangedKeys} lists. It never waits for a change. Thread-safe.
 */
final class ChangeLists {
  /** A list from the database costs about as much as this many bytes of state. */
  private static final int LIST_COST = 1 << 10;

  private final CallerScheduler turns;
  private final GatewayNode node;
  private final ChangedKeys changedKeys;
  private final EncodedStates states;
  private final UserStates userStates;
  private final ResponseLimits responseLimits;
  private final BooleanSupplier isBusy;

  ChangeLists(
      GatewayNode node,
      DeviceTypes types,
      EncodedStates states,
      SyncMetrics metrics,
      ResponseLimits responseLimits,
      BooleanSupplier isBusy) {
    this.turns = node.newTurns();
    this.node = node;
    this.changedKeys = new ChangedKeys(types, metrics, responseLimits.entities());
    this.states = states;
    this.userStates = new UserStates(node, states);
    this.responseLimits = responseLimits;
    this.isBusy = isBusy;
  }

  /** A {@code got} with its session and its parsed cursor. */
  record Request(
      OpenSession open,
      SessionFeed feed,
      SelectedPartitions wanted,
      Frame.Got got,
      SyncCursor from,
      @Nullable GroupCursor held) {

    /** Returns a response that makes no progress. */
    Frame.Changes unchanged(long finalTo) {
      String cursor = from.text() + (held == null ? "" : held.text());
      return new Frame.Changes(got.ask(), List.of(), cursor, finalTo, true);
    }
  }

  /**
   * A response.
   *
   * @param lacksPartition whether nothing more can be sent until a partition opens
   * @param isOutdated whether it holds back newer states
   * @param user what access rules have added to it; null if nothing
   * @param states its states; null if it has none, or they are held back
   */
  record Page(
      Frame.Changes changes,
      boolean isDeferred,
      boolean lacksPartition,
      boolean isOutdated,
      long cost,
      @Nullable UserPage user,
      @Nullable ResponseStates states) {
    /** Returns a page without progress, because the gateway is busy or a batch is incomplete. */
    private static Page deferred(Frame.Changes unchanged, long cost) {
      return new Page(unchanged, true, false, false, cost, null, null);
    }

    boolean hasContent() {
      return changes.more()
          || !changes.items().isEmpty()
          || changes.access() != null
          || changes.sums() != null;
    }
  }

  /**
   * Makes a page in the caller's turn. Defers it if the caller's other pages take too long, or the
   * index of groups lags: a new session would only add to the load.
   */
  CompletionStage<Page> next(Request request) {
    SelectedPartitions wanted = request.wanted();
    Frame.Got got = request.got();
    long lists = 0;
    for (SelectedPartitions.Part part : wanted.parts()) {
      lists += part.want().prefixes().size() + part.want().keys().size() / 8 + got.behind().size();
    }
    return turns
        .run(
            request.open().who().name(),
            LIST_COST * lists,
            responseLimits.deferral(),
            () -> page(request),
            Page::cost)
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof CallerScheduler.NoTurnException
                    || UserGroups.isLag(error)
                ? completedFuture(Page.deferred(request.unchanged(wanted.finalTo()), 0))
                : CompletableFuture.failedFuture(error));
  }

  /** Discards a page during which a partition closed: its cursor would skip the failed reads. */
  private CompletionStage<Page> page(Request request) {
    SelectedPartitions wanted = request.wanted();
    // The empty list of a joining node would tell a device that it is fully loaded.
    if (!wanted.isCurrent() || (request.open().isDevice() && wanted.isJoining())) {
      return completedFuture(new Page(request.unchanged(0), false, true, false, 0, null, null));
    }
    // Read first, so that the listings include all events up to it.
    long finalTo = wanted.finalTo();
    GroupCursor held = request.held();
    CompletionStage<Page> made =
        held == null
            ? fill(request, finalTo, null, null)
            : GroupCheck.repeated(() -> userPage(request, finalTo, held));
    return made.handle((_, _) -> wanted.isCurrent())
        .thenCompose(isCurrent -> {
          if (!isCurrent) {
            return page(request);
          }
          return made.thenApply(page -> {
            if (page.states() != null) {
              page.states().sent();
            }
            return page;
          });
        });
  }

  private CompletionStage<Page> userPage(Request request, long finalTo, GroupCursor held) {
    ListMemory lists = request.open().lists();
    Set<String> known = lists.groups();
    // Unlike the position of the index, this never lies inside a batch.
    VersionVector cut = request.open().isDevice() ? request.wanted().upTo() : null;
    return UserPage.begin(node, request.open(), request.wanted(), held)
        .thenCompose(user -> {
          // States from before the user joined a group must not be sent.
          if (request.open().isDevice() && !known.equals(user.user().groups())) {
            lists.regroup(user.user().groups());
            return userPage(request, finalTo, held);
          }
          return fill(request, finalTo, user, cut)
              .thenCompose(page -> page.hasContent() ? user.confirm(page) : completedFuture(page));
        });
  }

  /** Fills a page; {@code cut} is the latest position at which a user's list may end. */
  private CompletionStage<Page> fill(
      Request request, long presentFinalTo, @Nullable UserPage user, @Nullable VersionVector cut) {
    OpenSession open = request.open();
    SelectedPartitions wanted = request.wanted();
    Frame.Got got = request.got();
    SyncCursor given = user == null ? request.from() : user.resume(request.from());
    SyncCursor.Page page = given.page();
    boolean isCompleting = given.isCompleting(wanted.fingerprint());
    String fingerprint = page != null && isCompleting ? page.fingerprint() : wanted.fingerprint();
    // With another fingerprint the list restarts, since it may have skipped what is lacking now.
    String after = page != null && page.fingerprint().equals(fingerprint) ? page.last() : "";
    SyncCursor from = isCompleting && after.isEmpty() ? given.withoutPage() : given;

    SessionToken upTo = user == null ? wanted.upTo(from) : user.cap(wanted.upTo(from), cut);
    Start start =
        from.page() == null ? new Start(upTo, presentFinalTo) : open.lists().startAt(upTo);
    ConsistentPage consistent =
        open.isDevice()
            ? new ConsistentPage(
                node, states, open, from, upTo, start != null, user != null && user.hasNewGroups())
            : null;
    long finalTo = open.isDevice() && start != null ? start.finalTo() : presentFinalTo;
    CompletionStage<KeyPage> listed = completedFuture(KeyPage.EMPTY);
    for (SelectedPartitions.Part whole : wanted.parts()) {
      SelectedPartitions.Part part = isCompleting ? whole.withoutLacking() : whole;
      listed =
          listed.thenCompose(others ->
              changedKeys.list(request.feed(), part, from, after, user).thenApply(others::and));
    }
    wanted.requestFinality();
    int room = responseLimits.room(got);
    return listed
        .thenCompose(listing ->
            new ChangesPage(
                    states.newResponse(open),
                    key -> forList(open, key, user, consistent),
                    user,
                    consistent,
                    open,
                    from,
                    wanted.behind(),
                    listing,
                    room,
                    responseLimits.timeout(),
                    isBusy)
                .fill())
        .thenCompose(filled -> {
          if (filled.discardIfSplit()) {
            return completedFuture(Page.deferred(request.unchanged(0), filled.cost()));
          }
          Frame.Changes changes = filled.frame(got.ask(), upTo, fingerprint, finalTo, node.now());
          if (consistent != null && changes.more()) {
            open.lists()
                .continues(
                    consistent.isTorn() ? null : start,
                    user == null ? Set.of() : user.user().groups());
          }
          return finish(
              request, filled, changes, user, consistent, wanted.isLaggingFor(open, upTo));
        });
  }

  private static CompletionStage<Page> finish(
      Request request,
      ChangesPage filled,
      Frame.Changes changes,
      @Nullable UserPage user,
      @Nullable ConsistentPage consistent,
      boolean isLagging) {
    SelectedPartitions wanted = request.wanted();
    boolean lacksPartition = user == null && !changes.more() && !wanted.isComplete();
    boolean mustComplete =
        consistent != null && consistent.isTorn() && !changes.more() && !lacksPartition;
    Frame.Changes own =
        mustComplete
            ? new Frame.Changes(
                changes.ask(),
                changes.items(),
                SyncCursor.parse(changes.from()).beforeCompletion(wanted.fingerprint()).text(),
                changes.finalTo(),
                false)
            : changes;
    boolean isOutdated = consistent != null && consistent.isOutdated();
    CompletionStage<Frame.Changes> all =
        user == null ? completedFuture(own) : user.finish(request.got(), own);
    return all.thenApply(frame ->
        new Page(
            WaitingParts.withheldFrom(
                ended(frame, mustComplete || lacksPartition, isLagging), request, filled.urgent()),
            filled.isDeferred(),
            lacksPartition,
            isOutdated,
            filled.cost(),
            user,
            filled.states()));
  }

  private static Frame.Changes ended(Frame.Changes frame, boolean hasMore, boolean isLagging) {
    return new Frame.Changes(
        frame.ask(),
        frame.items(),
        frame.from(),
        frame.finalTo(),
        hasMore || frame.more(),
        frame.access(),
        frame.sums(),
        isLagging);
  }

  private CompletableFuture<Encoded> forList(
      OpenSession open, String key, @Nullable UserPage user, @Nullable ConsistentPage consistent) {
    CompletableFuture<Encoded> latest = latest(open, key, user);
    return consistent == null
        ? latest
        : latest.thenCompose(
            state -> consistent.rewound(key, state, user == null ? null : user.user()));
  }

  private CompletableFuture<Encoded> latest(OpenSession open, String key, @Nullable UserPage page) {
    CompletableFuture<Encoded> read = states.latest(key, open.hasCode(Keys.typeOf(key)));
    if (page == null) {
      return read;
    }
    User user = page.user();
    return read.thenCompose(
        state -> userStates.shownTo(user, key, state, seen -> page.decided(key, seen)));
  }
}
