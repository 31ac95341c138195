package dev.converge.node.store.internal.region;

import dev.converge.node.store.DistributedData;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.share.ChangeLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Subscription;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.SerialExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * Feeds a worker's subscriptions from one partition. A long poll returns the names of the changed
 * keys. The values of those with subscribers are then read, one request at a time so that no
 * subscriber sees an older value after a newer one. If the poll cannot resume, as after a move, all
 * subscribed keys are read again, and the {@link SubscriberIndex} reports those that differ.
 * Thread-safe; the state is confined to the executor.
 */
final class SubscriptionFollower implements Subscription.Subscriber {
  private static final Logger LOG = Loggers.of(SubscriptionFollower.class);
  private static final Duration POLL = Duration.ofSeconds(10);

  /** Changes that follow each other more closely are reported together. */
  private static final Duration COALESCING = Duration.ofMillis(10);

  private static final Duration RETRY = Duration.ofMillis(250);

  /** Subscriptions end after an outage of this length, instead of silently going stale. */
  private static final Duration OUTAGE_LIMIT = Duration.ofSeconds(30);

  /** An outage may begin at the end of a poll's wait. */
  private static final Subscription.Timing TIMING =
      new Subscription.Timing(COALESCING, RETRY, POLL.plus(OUTAGE_LIMIT));

  private static final int PAGE = 500;

  private static final Wire<ChangeLog.Token> TOKEN =
      Wire.of(ChangeLog.Token.class, Wire.FIXED64.at("opening"), Wire.NATURAL.at("count"));

  private static final Service<ChangeLog.Token, ChangeLog.Changes> CHANGES =
      Service.of(
              "store-changes/1",
              Delivery.POLL,
              TOKEN,
              Wire.of(ChangeLog.Changes.class, TOKEN.at("next")))
          .withTimeout(Region.DEFAULT_TIMEOUT.plus(POLL))
          .withErrors(StoreWire.ERRORS);

  /** The listing of a prefix, for a new subscription or for all. */
  private static final class Scan {
    final String prefix;
    final List<RegionSubscription> newcomers;
    String after = "";
    int keys;

    Scan(String prefix, List<RegionSubscription> newcomers) {
      this.prefix = prefix;
      this.newcomers = newcomers;
    }
  }

  private final int partition;
  private final ShareLocator shares;
  private final RegionReads reads;
  private final RegionLists lists;
  private final SerialExecutor executor;
  private final Subscription polls;
  private final SubscriberIndex subscribers = new SubscriberIndex();

  /** The keys to read, each with the subscriptions that wait for its first value. */
  private final Map<String, List<RegionSubscription>> due = new LinkedHashMap<>();

  private final Deque<Scan> scans = new ArrayDeque<>();
  private ChangeLog.Token token = ChangeLog.Token.NONE;
  private boolean isReading;

  /** When the reads last succeeded or began, in the executor's milliseconds. */
  private long readAt;

  SubscriptionFollower(
      int partition,
      ShareLocator shares,
      RegionReads reads,
      RegionLists lists,
      SerialExecutor executor) {
    this.partition = partition;
    this.shares = shares;
    this.reads = reads;
    this.lists = lists;
    this.executor = executor;
    polls = new Subscription(this, TIMING, executor);
  }

  /** Registers the hosts' side of the poll. */
  static void serve(ShareLocator shares) {
    shares.serve(
        CHANGES,
        (share, token) ->
            share
                .whileOpen(share.changes.await(token, POLL))
                .thenApplyAsync(_ -> share.changes.after(token), shares.executor));
  }

  void add(RegionSubscription watch) {
    executor.execute(() -> {
      subscribers.add(watch);
      if (watch.isPrefix) {
        scans.add(new Scan(watch.name, List.of(watch)));
      } else {
        mark(watch.name).add(watch);
      }
      polls.start();
      startReading();
    });
    watch.ended().thenRun(() -> executor.execute(() -> remove(watch)));
  }

  private void remove(RegionSubscription watch) {
    subscribers.remove(watch);
    scans.removeIf(scan -> scan.newcomers.contains(watch));
    if (subscribers.isEmpty()) {
      scans.clear();
      due.clear();
    }
  }

  private List<RegionSubscription> mark(String key) {
    return due.computeIfAbsent(key, _ -> new ArrayList<>(0));
  }

  @Override
  public boolean isInterested() {
    if (subscribers.isEmpty()) {
      token = ChangeLog.Token.NONE; // changes are missed until the next start
    }
    return !subscribers.isEmpty();
  }

  @Override
  public CompletionStage<?> poll() {
    return CHANGES.call(shares.region, partition, token).thenAcceptAsync(this::take, executor);
  }

  private void take(ChangeLog.Changes changes) {
    if (changes.isComplete()) {
      changes.keys().stream().filter(subscribers::wants).forEach(this::mark);
    } else if (!token.equals(ChangeLog.Token.NONE)) {
      subscribers.keys().forEach(this::mark);
      scans.removeIf(scan -> scan.newcomers.isEmpty());
      subscribers.prefixes().forEach(prefix -> scans.add(new Scan(prefix, List.of())));
    }
    token = changes.next();
    startReading();
  }

  private void startReading() {
    if (!isReading) {
      isReading = true;
      readAt = executor.millis();
      executor.execute(this::read);
    }
  }

  /** Reads a page of changes and a page of a listing, so that neither holds up the other. */
  private void read() {
    // Without a token, a change after the read would be missed.
    if (token.equals(ChangeLog.Token.NONE) || (due.isEmpty() && scans.isEmpty())) {
      isReading = false;
      return;
    }
    try {
      report(due.keySet().stream().limit(PAGE).toList(), List.of());
      scan();
      readAt = executor.millis();
      executor.execute(this::read);
    } catch (RuntimeException e) {
      failed(Failures.cause(e), executor.millis() - readAt > OUTAGE_LIMIT.toMillis());
      executor.later(RETRY, this::read);
    }
  }

  private void scan() {
    Scan scan = scans.peek();
    if (scan == null) {
      return;
    }
    List<String> keys =
        Stages.join(lists.names(partition, List.of(scan.prefix), scan.after, PAGE, false)).stream()
            .map(RegionLists.Listed::key)
            .toList();
    report(keys, scan.newcomers);
    scans.remove();
    scan.keys += keys.size();
    if (keys.size() == PAGE) {
      scan.after = keys.get(PAGE - 1);
      scans.add(scan);
    } else {
      scan.newcomers.forEach(watch -> watch.listed(scan.keys));
    }
  }

  private void report(List<String> keys, List<RegionSubscription> newcomers) {
    int done = 0;
    while (done < keys.size()) {
      for (DistributedData.Change change :
          Stages.join(reads.first(partition, keys.subList(done, keys.size())))) {
        List<RegionSubscription> waiting = new ArrayList<>(newcomers);
        waiting.addAll(Objects.requireNonNullElse(due.remove(change.key()), List.of()));
        subscribers.notifySubscribers(change, waiting);
        done++;
      }
    }
  }

  /** Reports a failed poll or read. */
  @Override
  public void failed(Throwable cause, boolean isPastDeadline) {
    if (isPastDeadline && !subscribers.isEmpty()) {
      LOG.warn(
          "ending the subscriptions to the store in partition {}: {}",
          partition,
          cause.getMessage());
      subscribers.all().forEach(RegionSubscription::close);
    }
  }

  /** Stops reading. The caller ends the subscriptions. */
  void close() {
    polls.close();
    executor.close();
  }
}
