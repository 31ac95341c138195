package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.SessionToken;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Handles the writes of devices. It limits a batch to the gateway's capacity and the device's
 * quota, runs it through the {@link WriteValidator}, and tracks it until a majority has stored it.
 * Thread-safe.
 */
final class Upstream {

  private static final long SHORTEST_PAUSE = 1_000;
  private static final int SMALL_BATCH = 50;

  private final GatewayNode node;
  private final WriteValidator validator;
  private final Quotas quotas;
  private final SyncMetrics metrics;
  private final Throttle throttle;
  private final CallerQuota bytes;
  private final Rounds rounds;

  Upstream(
      GatewayNode node,
      WriteValidator validator,
      Quotas quotas,
      Throttle throttle,
      CallerQuota bytes,
      SyncMetrics metrics) {
    this.node = node;
    this.validator = validator;
    this.quotas = quotas;
    this.throttle = throttle;
    this.bytes = bytes;
    this.metrics = metrics;
    this.rounds =
        new Rounds(
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
            node::inNextRound,
            () -> node.rules().isEnabled() ? node.groups().routed() : CompletableFuture.allOf());
  }

  /**
   * Responds with the verdicts, preceded by a {@code slow} frame if writes were deferred.
   *
   * @param size the bytes of the batch's message
   */
  CompletionStage<List<Frame>> write(OpenSession open, Frame.Write write, int size) {
    return open.batches()
        .once(
            write,
            node.now(),
            isDuplicate ->
                run(open, write, size, isDuplicate)
                    .thenApply(verdicts -> decided(open, write, verdicts)))
        .thenApply(verdicts ->
            verdicts.items().stream()
                .filter(Upstream::isDeferred)
                .findFirst()
                .map(first -> List.<Frame>of(new Frame.Slow(first.after(), SMALL_BATCH), verdicts))
                .orElse(List.of(verdicts)));
  }

  Frame piece(OpenSession open, Frame.Piece piece) {
    return validator.piece(open, piece);
  }

  private static boolean isDeferred(Verdict verdict) {
    return verdict.is() == Verdict.Is.WAIT
        && (Frame.Problem.OVERLOADED.equals(verdict.rule())
            || Frame.Problem.TOO_MANY.equals(verdict.rule()));
  }

  /**
   * Runs a batch. A duplicate may have been applied the first time, so its deferred writes are
   * reported as undecided.
   */
  private CompletionStage<List<Verdict>> run(
      OpenSession open, Frame.Write write, int size, boolean isDuplicate) {
    List<WriteItem> items = write.items();
    if (!isDuplicate) {
      open.held().uploading(items, open.isDevice());
    }
    CallerQuota.Holding reservation = bytes.holding(open.who().name());
    if (!reservation.growTo(size)) {
      return completedFuture(deferred(items, isDuplicate));
    }
    return rounds
        .join(open.id())
        .thenCompose(mayStart ->
            mayStart
                ? throttle.run(items.size(), () -> withinQuota(open, write, isDuplicate))
                : completedFuture(Optional.<List<Verdict>>empty()))
        .whenComplete((_, _) -> reservation.release())
        .thenApply(verdicts -> verdicts.orElseGet(() -> deferred(items, isDuplicate)));
  }

  private List<Verdict> deferred(List<WriteItem> items, boolean isDuplicate) {
    metrics.deferred("writes", items.size());
    return defer(
        items,
        isDuplicate ? Verdict.UNDECIDED : Frame.Problem.OVERLOADED,
        "the gateway is busy",
        throttle.pause(items.size()));
  }

  private CompletionStage<List<Verdict>> withinQuota(
      OpenSession open, Frame.Write write, boolean isDuplicate) {
    List<WriteItem> items = validator.withParts(open, write.items());
    Quotas.Grant grant = quotas.take(WriteValidator.sender(open), items, node.now());
    List<Verdict> rest =
        defer(
            items.subList(grant.items(), items.size()),
            isDuplicate ? Verdict.UNDECIDED : Frame.Problem.TOO_MANY,
            "the device has exceeded its quota (converge.edge.quotas)",
            Math.max(SHORTEST_PAUSE, grant.after()));
    Frame.Write granted =
        new Frame.Write(
            write.batch(), write.until(), items.subList(0, grant.items()), write.access());
    long began = System.nanoTime();
    return validator
        .run(open, granted, isDuplicate)
        .thenApply(verdicts -> {
          metrics.applied(System.nanoTime() - began);
          return Stream.concat(verdicts.stream(), rest.stream()).toList();
        });
  }

  private static List<Verdict> defer(List<WriteItem> items, String rule, String why, long after) {
    return items.stream()
        .map(item -> new Verdict(item.name(), Verdict.Is.WAIT, null, rule, why, null, after))
        .toList();
  }

  private Frame.Verdicts decided(OpenSession open, Frame.Write write, List<Verdict> verdicts) {
    long now = node.now();
    for (int i = 0; i < verdicts.size(); i++) {
      Verdict verdict = verdicts.get(i);
      metrics.verdict(verdict.is().name().toLowerCase(Locale.ROOT));
      if (verdict.place() != null) {
        metrics.stands(open.activity().tenant(), now - write.items().get(i).at());
      } else if (verdict.is() == Verdict.Is.REFUSED || Verdict.UNDECIDED.equals(verdict.rule())) {
        metrics.failed();
      }
    }
    SyncLog.decided(open, verdicts, now);
    open.state().decided(verdicts);
    watch(open);
    return new Frame.Verdicts(write.batch(), verdicts, open.with(GatewaySession::takeNewlySafe));
  }

  /** Notifies the session when a majority has its writes, for as long as some are not safe. */
  void watch(OpenSession open) {
    // Apart, so that a partition without a majority does not hold up the others.
    LogPositions.byPartition(node.layout(), open.with(GatewaySession::unsafeRows))
        .forEach((number, rows) ->
            node.find(number)
                .ifPresent(partition -> watch(open, partition, SessionToken.of(rows))));
  }

  private void watch(OpenSession open, GatewayPartition partition, SessionToken rows) {
    int number = partition.id().number();
    if (!open.waits().startWatching(number)) {
      return;
    }
    partition
        .safe(rows, GatewayPartition.SAFE_LIMIT)
        .whenComplete((_, error) -> {
          open.waits().stopWatching(number);
          if (error == null) {
            open.state().safe(rows);
            watch(open);
          }
        });
  }
}
