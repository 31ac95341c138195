package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Digest;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.ListMemory;
import dev.converge.node.sync.session.ListMemory.Start;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the polls of devices with the states that they lack, among the entities that {@link
 * ChangedKeys} lists. Thread-safe.
 */
final class Downstream {
  /** Below the 60 s after which proxies give up by default. */
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(50);

  /** A device that has waited this many milliseconds for a partition should try another gateway. */
  static final long LONGEST_OUTAGE = 30_000;

  /** A list from the database costs about as much as this many bytes of state. */
  private static final int LIST_COST = 1 << 10;

  private final CallerScheduler turns;
  private final GatewayNode node;
  private final ChangedKeys changedKeys;
  private final EncodedStates states;
  private final UserStates userStates;
  private final DigestCheck digests;
  private final SyncMetrics metrics;
  private final ResponseLimits responseLimits;
  private final BooleanSupplier isBusy;

  Downstream(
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
    this.digests = new DigestCheck(node, types, states);
    this.metrics = metrics;
    this.responseLimits = responseLimits;
    this.isBusy = isBusy;
  }

  /**
   * Responds as soon as there are changes, or when the delay has passed. A busy gateway responds
   * with some or none of the changes, and indicates that there are more. Fails if an entity cannot
   * be read for another reason and the device does not support problem reports.
   *
   * @param held the rest of the cursor of a user under access rules; null for other callers
   */
  CompletionStage<Frame.Changes> changes(
      OpenSession open, Frame.Got got, SyncCursor from, @Nullable GroupCursor held) {
    return changes(open, got, from, held, deadline(got));
  }

  /**
   * Works like {@link #changes} for a long poll that asks only for what is after a fresh cursor.
   */
  CompletionStage<Frame.Changes> live(OpenSession open, Frame.Got got, SyncCursor from) {
    long until = deadline(got);
    LivePolls live = LivePolls.of(node, states, metrics, open);
    return live.poll(got.ask(), from, room(got), until)
        .thenCompose(
            changes ->
                changes != null
                    ? completedFuture(changes)
                    : live.isReplaced()
                        ? completedFuture(
                            new Frame.Changes(got.ask(), List.of(), from.text(), 0, false))
                        : changes(open, got, from, null, until));
  }

  private static long deadline(Frame.Got got) {
    long delay = Math.min(got.delay(), LONGEST_DELAY.toMillis());
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
  }

  private int room(Frame.Got got) {
    return got.room() == 0 ? responseLimits.size() : Math.min(got.room(), responseLimits.size());
  }

  private CompletionStage<Frame.Changes> changes(
      OpenSession open, Frame.Got got, SyncCursor from, @Nullable GroupCursor held, long until) {
    // Ids outside the scopes are kept, so that the response reports their problem.
    KeySelection named =
        new KeySelection(
            KeySelection.of(got.behind()).keys(),
            KeySelection.of(ScopedFilters.of(open.who().scopes(), got.behind()).granted())
                .prefixes());
    SelectedPartitions wanted =
        new SelectedPartitions(node, open.with(GatewaySession::want), named);
    if (!wanted.isComplete()
        && (held != null || open.waits().hasWaitedForPartition(LONGEST_OUTAGE, node.now()))) {
      return CompletableFuture.failedFuture(wanted.unavailable());
    }
    long behind = LogPositions.rowsBetween(from.token().positions(), wanted.upTo());
    metrics.behind(behind);
    open.activity().behind(behind);
    return poll(new Request(open, wanted, got, from, held), until);
  }

  /** A {@code got} with its session and its parsed cursor. */
  private record Request(
      OpenSession open,
      SelectedPartitions wanted,
      Frame.Got got,
      SyncCursor from,
      @Nullable GroupCursor held) {
    /** Returns whether there may be batches, and the device shows them together. */
    boolean hasBatches() {
      return wanted.hasBatches() && open.can(Capabilities.BATCHES);
    }

    /** Returns a response that makes no progress. */
    Frame.Changes unchanged(long finalTo) {
      String cursor = from.text() + (held == null ? "" : held.text());
      return new Frame.Changes(got.ask(), List.of(), cursor, finalTo, true);
    }
  }

  /** Works like {@link DigestCheck#differs}; a busy gateway does not compare. */
  CompletionStage<Boolean> differs(OpenSession open, SyncCursor from, Digest digest) {
    return isBusy.getAsBoolean() ? completedFuture(false) : digests.differs(open, from, digest);
  }

  private CompletionStage<Frame.Changes> poll(Request request, long until) {
    OpenSession open = request.open();
    SelectedPartitions wanted = request.wanted();
    KeySelection want = wanted.want();
    long began = System.nanoTime();
    return pageInTurn(request)
        .thenCompose(
            page -> {
              Frame.Changes changes = page.changes();
              if (page.lacksPartition()) {
                // The device asks again at once.
                return afterDeferral(began).thenApply(later -> changes);
              }
              if (page.isDeferred()) {
                return afterDeferral(began)
                    .thenCompose(
                        later ->
                            until - System.nanoTime() > 0
                                    && !open.state().hasNotifications()
                                    && !open.state().hasReplaced(want)
                                ? poll(request, until)
                                : completedFuture(changes));
              }
              if (!changes.more()) {
                open.activity().behind(0);
              }
              long left = until - System.nanoTime();
              if (left <= 0 || hasContent(changes) || open.state().hasNotifications()) {
                return completedFuture(changes);
              }
              UserPage user = page.user();
              CompletableFuture<Void> wake =
                  page.isOutdated()
                      ? CompletableFuture.allOf()
                      : user != null
                          ? user.nextChange()
                          : wanted.nextChange(SyncCursor.parse(changes.from()).token().positions());
              open.state().wakeOnNotification(wake);
              if (open.state().hasReplaced(want)) {
                wake.complete(null);
              }
              return wake.completeOnTimeout(null, left, TimeUnit.NANOSECONDS)
                  .thenCompose(
                      woken -> {
                        boolean isDisplaced = !open.state().forget(wake);
                        // After the last page of a list, the device must send a request with its
                        // new cursor.
                        return request.from().page() != null
                                || isDisplaced
                                || open.state().hasReplaced(want)
                            ? completedFuture(changes)
                            : poll(request, until);
                      });
            });
  }

  private static boolean hasContent(Frame.Changes changes) {
    return changes.more()
        || !changes.items().isEmpty()
        || changes.access() != null
        || changes.sums() != null;
  }

  private CompletionStage<Boolean> afterDeferral(long began) {
    metrics.deferred("reads", 1);
    long left = began + responseLimits.deferral().toNanos() - System.nanoTime();
    return left <= 0
        ? completedFuture(true)
        : new CompletableFuture<Boolean>().completeOnTimeout(true, left, TimeUnit.NANOSECONDS);
  }

  /**
   * A response.
   *
   * @param lacksPartition whether nothing more can be sent until a partition opens
   * @param isOutdated whether it holds back newer states
   * @param user what access rules have added to it; null if nothing
   */
  private record Page(
      Frame.Changes changes,
      boolean isDeferred,
      boolean lacksPartition,
      boolean isOutdated,
      long cost,
      @Nullable UserPage user) {}

  /** Makes a page in the caller's turn; defers it if the caller's other pages take too long. */
  private CompletionStage<Page> pageInTurn(Request request) {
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
        .exceptionallyCompose(
            error ->
                Failures.cause(error) instanceof CallerScheduler.NoTurnException
                    ? completedFuture(
                        new Page(request.unchanged(wanted.finalTo()), true, false, false, 0, null))
                    : CompletableFuture.failedFuture(error));
  }

  /** Discards a page during which a partition closed: its cursor would skip the failed reads. */
  private CompletionStage<Page> page(Request request) {
    SelectedPartitions wanted = request.wanted();
    // The empty list of a joining node would tell a device that it is fully loaded.
    if (!wanted.isCurrent() || (request.open().can(Capabilities.BATCHES) && wanted.isJoining())) {
      return completedFuture(new Page(request.unchanged(0), false, true, false, 0, null));
    }
    // Read first, so that the listings include all events up to it.
    long finalTo = wanted.finalTo();
    GroupCursor held = request.held();
    ResponseStates added = states.newResponse(request.open());
    CompletionStage<Page> made =
        held == null
            ? fill(request, added, finalTo, null, null)
            : userPage(request, added, finalTo, held);
    return made.handle((page, error) -> wanted.isCurrent())
        .thenCompose(
            isCurrent -> {
              if (!isCurrent) {
                return page(request);
              }
              return made.thenApply(
                  page -> {
                    // A page that is held back has no items.
                    if (!page.changes().items().isEmpty()) {
                      added.sent();
                    }
                    return page;
                  });
            });
  }

  private CompletionStage<Page> userPage(
      Request request, ResponseStates added, long finalTo, GroupCursor held) {
    ListMemory lists = request.open().lists();
    Set<String> known = lists.groups();
    // Unlike the position of the index, this never lies inside a batch.
    VersionVector cut = request.hasBatches() ? request.wanted().upTo() : null;
    return UserPage.begin(node, request.open(), request.wanted(), held)
        .thenCompose(
            user -> {
              // States from before the user joined a group must not be sent.
              if (request.hasBatches() && (cut == null || !known.equals(user.user().groups()))) {
                lists.regroup(user.user().groups());
                return userPage(request, added, finalTo, held);
              }
              return fill(request, added, finalTo, user, cut);
            });
  }

  /** Fills a page; {@code cut} is the latest position at which a user's list may end. */
  private CompletionStage<Page> fill(
      Request request,
      ResponseStates added,
      long presentFinalTo,
      @Nullable UserPage user,
      @Nullable VersionVector cut) {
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
    boolean hasBatches = user == null ? request.hasBatches() : cut != null;
    SessionToken upTo = user == null ? wanted.upTo(from) : user.cap(wanted.upTo(from), cut);
    Start start =
        from.page() == null ? new Start(upTo, presentFinalTo) : open.lists().startAt(upTo);
    ConsistentPage consistent =
        hasBatches
            ? new ConsistentPage(
                node, states, open, from, upTo, start != null, user != null && user.hasNewGroups())
            : null;
    long finalTo = hasBatches && start != null ? start.finalTo() : presentFinalTo;
    CompletionStage<KeyPage> listed = completedFuture(KeyPage.EMPTY);
    for (SelectedPartitions.Part whole : wanted.parts()) {
      SelectedPartitions.Part part = isCompleting ? whole.withoutLacking() : whole;
      listed =
          listed.thenCompose(
              others -> changedKeys.list(part, from, after, user).thenApply(others::and));
    }
    wanted.requestFinality();
    int room = room(got);
    return listed
        .thenCompose(
            listing ->
                new ChangesPage(
                        added,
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
        .thenCompose(
            filled -> {
              if (filled.discardIfSplit()) {
                return completedFuture(
                    new Page(request.unchanged(0), true, false, false, filled.cost(), null));
              }
              Frame.Changes changes =
                  filled.frame(got.ask(), upTo, fingerprint, finalTo, node.now());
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
    return all.thenApply(
        frame ->
            new Page(
                ended(frame, mustComplete || lacksPartition, isLagging),
                filled.isDeferred(),
                lacksPartition,
                isOutdated,
                filled.cost(),
                user));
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
