package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.Subscription;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.LastBatch;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionState;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.sql.IdOrder;
import dev.converge.pekko.wire.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serves the long polls of a session that is up to date. It stays subscribed between them, so a
 * poll needs no search, no turn and no timer of its own. It sends only a few small, plain states at
 * once, and gives up on anything else, which {@link ChangeLists} then lists. Thread-safe.
 */
final class LivePolls implements SessionState.Attachment {
  /** The most bytes of states in a response. Larger ones wait for their caller's turn. */
  private static final int MOST_BYTES = 16 << 10;

  /** A cursor that was sent, which saves parsing it when it comes back. */
  private record Sent(String text, SyncCursor cursor) {}

  private final GatewayNode node;
  private final EncodedStates states;
  private final SyncMetrics metrics;
  private final OpenSession open;
  private final SelectedPartitions wanted;

  /** One for each part of {@link #wanted}. */
  private final List<Subscription> subscriptions = new ArrayList<>(1);

  private final AtomicBoolean isPolling = new AtomicBoolean();
  private final Alarm alarm = new Alarm();
  private volatile @Nullable Sent sent;

  private LivePolls(
      GatewayNode node,
      EncodedStates states,
      SyncMetrics metrics,
      OpenSession open,
      KeySelection want) {
    this.node = node;
    this.states = states;
    this.metrics = metrics;
    this.open = open;
    this.wanted = new SelectedPartitions(node, want, KeySelection.NOTHING);
    for (SelectedPartitions.Part part : wanted.parts()) {
      subscriptions.add(part.partition().recent().subscription(part.want()));
    }
  }

  /** Returns the instance for a session's present filters and partitions. */
  static LivePolls of(
      GatewayNode node, EncodedStates states, SyncMetrics metrics, OpenSession open) {
    if (open.state().attachment() instanceof LivePolls live && live.isCurrent()) {
      return live;
    }
    KeySelection want = open.with(GatewaySession::want);
    LivePolls live = new LivePolls(node, states, metrics, open, want);
    open.state().attach(live, want);
    return live;
  }

  /** Works like {@link SyncCursor#parse}. */
  static SyncCursor cursor(OpenSession open, String text) {
    Sent last = open.state().attachment() instanceof LivePolls live ? live.sent : null;
    return last != null && last.text().equals(text) ? last.cursor() : SyncCursor.parse(text);
  }

  /** Returns whether the device has sent other filters, and ignores the responses for these. */
  boolean isReplaced() {
    return open.state().hasReplaced(wanted.want());
  }

  private boolean isCurrent() {
    return wanted.isComplete() && wanted.isCurrent();
  }

  /**
   * Responds when a selected entity changes, when the session has notifications, or at a time of
   * {@link System#nanoTime}. Yields null if it gives up; never fails.
   *
   * @param from a verified cursor between two lists
   * @param room the size of a page
   */
  CompletionStage<Frame.@Nullable Changes> poll(long ask, SyncCursor from, int room, long until) {
    Poll poll = new Poll(ask, from, Math.min(room, MOST_BYTES), until);
    if (isPolling.compareAndSet(false, true)) {
      poll.attempt(poll::begin);
    } else {
      poll.response.complete(null);
    }
    return poll.response;
  }

  @Override
  public void close() {
    subscriptions.forEach(Subscription::close);
    alarm.close();
  }

  /** One request. Used by one thread at a time. */
  private final class Poll {
    final CompletableFuture<Frame.@Nullable Changes> response = new CompletableFuture<>();
    private final long ask;
    private final SyncCursor from;
    private final int room;
    private long until;
    private boolean hasAwaitedVerdicts;
    private boolean hasAwaitedMajority;

    Poll(long ask, SyncCursor from, int room, long until) {
      this.ask = ask;
      this.from = from;
      this.room = room;
      this.until = until;
    }

    /** A step that fails gives up: the list meets the same fault, and knows how to report it. */
    void attempt(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException | Error e) {
        end(null);
      }
    }

    private void end(Frame.@Nullable Changes changes) {
      isPolling.set(false);
      response.complete(changes);
    }

    void begin() {
      VersionVector position = from.token().positions();
      for (Subscription subscription : subscriptions) {
        if (!subscription.follow(position)) {
          end(null);
          return;
        }
      }
      metrics.behind(LogPositions.rowsBetween(position, wanted.upTo()));
      open.activity().behind(0);
      look();
    }

    private void look() {
      if (!isCurrent() || wanted.isJoining()) {
        end(null);
        return;
      }
      // Read first, so that the keys include all events up to them.
      long finalTo = wanted.finalTo();
      VersionVector upTo = wanted.upTo();
      CompletableFuture<Void> wake = new CompletableFuture<>();
      List<String> keys = new ArrayList<>(2);
      Dot only = null;
      for (int i = 0; i < subscriptions.size(); i++) {
        wanted.parts().get(i).partition().requireConfirmed();
        Subscription.News news = subscriptions.get(i).news(wake);
        if (news == null) {
          end(null);
          return;
        }
        only = keys.isEmpty() ? news.only() : news.keys().isEmpty() ? only : null;
        keys.addAll(news.keys());
      }
      wanted.requestFinality();
      boolean mayWait = until - System.nanoTime() > 0 && !open.state().hasNotifications();
      if (mayWait && keys.isEmpty()) {
        alarm.set(wake, until);
        await(wake);
      } else if (!mayWait || only == null || !awaitsOwnWrite(only, wake)) {
        wake.complete(null);
        read(keys, SessionToken.of(upTo), finalTo);
      }
    }

    /**
     * Holds back a response that would only return the device's own write, so that it can also say
     * that the write is safe. That saves one poll for each write. Any other change ends the wait.
     */
    private boolean awaitsOwnWrite(Dot event, CompletableFuture<Void> wake) {
      if (!hasAwaitedVerdicts && !open.lastBatch().hasResponded()) {
        hasAwaitedVerdicts = true;
        open.lastBatch().afterResponse().thenRun(() -> wake.complete(null));
      } else if (!hasAwaitedMajority && open.with(session -> session.isUnsafe(event))) {
        hasAwaitedMajority = true;
        wake.completeOnTimeout(null, LastBatch.WAIT_MILLIS, TimeUnit.MILLISECONDS);
      } else {
        return false;
      }
      await(wake);
      return true;
    }

    private void await(CompletableFuture<Void> wake) {
      SessionState state = open.state();
      state.wakeOnNotification(wake);
      if (state.attachment() != LivePolls.this) {
        wake.complete(null);
      }
      wake.thenRun(
          () -> {
            if (!state.forget(wake) || state.attachment() != LivePolls.this) {
              until = System.nanoTime();
            }
            attempt(this::look);
          });
    }

    private void read(List<String> keys, SessionToken upTo, long finalTo) {
      if (keys.size() > open.statesPerRound()) {
        end(null);
        return;
      }
      keys.sort(IdOrder.BY_CODE_POINT);
      List<CompletableFuture<Encoded>> reads = new ArrayList<>(keys.size());
      for (String key : keys) {
        String type = Keys.typeOf(key);
        if (!open.who().scopes().hasEntity(type, Keys.idOf(key))) {
          end(null);
          return;
        }
        reads.add(states.latest(key, open.hasCode(type)));
      }
      CompletableFuture.allOf(reads.toArray(new CompletableFuture<?>[0]))
          .whenComplete((done, error) -> attempt(() -> end(changes(keys, reads, upTo, finalTo))));
    }

    private Frame.@Nullable Changes changes(
        List<String> keys,
        List<CompletableFuture<Encoded>> reads,
        SessionToken upTo,
        long finalTo) {
      long size = 0;
      for (int i = 0; i < keys.size(); i++) {
        Encoded state = reads.get(i).join();
        size += ChangesPage.ENVELOPE + keys.get(i).length() + state.size();
        if (size > room || !isPlain(keys.get(i), state)) {
          return null;
        }
      }
      if (!wanted.isCurrent()) {
        return null;
      }
      ResponseStates added = states.newResponse(open);
      List<EntityState> items = new ArrayList<>(keys.size());
      for (int i = 0; i < keys.size(); i++) {
        Encoded state = reads.get(i).join();
        if (!from.token().covers(state.seen())) {
          items.add(added.add(keys.get(i), state, false));
        }
      }
      if (items.isEmpty() && !keys.isEmpty()) {
        return null; // the cursor is ahead of this node, and the poll has to go on waiting
      }
      metrics.lookup("memory");
      SyncCursor reached = from.advancedTo(upTo, open, node.now());
      String text = reached.text();
      sent = upTo.equals(SessionToken.EMPTY) ? null : new Sent(text, reached);
      added.sent();
      return new Frame.Changes(
          ask, items, text, finalTo, false, null, null, wanted.isLaggingFor(open, upTo));
    }

    /** Returns whether a state exists, meets the conditions, and contains no part of a batch. */
    private boolean isPlain(String key, Encoded state) {
      if (state.state().state() == null || !state.meetsConditions(open.hello().want())) {
        return false;
      }
      if (!wanted.hasBatches() || !open.can(Capabilities.BATCHES)) {
        return true;
      }
      RecentChanges recent = node.findFor(Keys.idOf(key)).orElseThrow().recent();
      return recent.upTo().covers(state.seen().positions())
          && !recent.mayHaveBatch(key, from.token().positions());
    }
  }
}
