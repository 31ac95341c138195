package dev.converge.replica.entity.hooks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.wire.CborRecords;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tells a deferred call, on any node, that the call of this group which it waits for is done. A
 * notice only ends a pause, so one that is lost or wrong cannot change the order. It is a request
 * of its own, because a link admits only few open ones. Thread-safe.
 */
final class TurnNotices {

  /** Also the time in which a skipped call or a lost notice is discovered. */
  static final Duration WAIT = Duration.ofSeconds(1);

  /** The call for a row of a log. */
  record Call(String origin, long lsn) {}

  /** A node's request for a notice. */
  record Watch(Call call, String key, String node) {}

  private final PeerRequests peers;
  private final String self;
  private final String watchTopic;
  private final String doneTopic;
  private final Predicate<Watch> isOpenHere;
  private final Map<Call, CompletableFuture<Boolean>> awaited = new ConcurrentHashMap<>();

  TurnNotices(PeerRequests peers, String self, String group, Predicate<Watch> isOpenHere) {
    this.peers = peers;
    this.self = self;
    this.watchTopic = "reaction-watch/" + group;
    this.doneTopic = "reaction-done/" + group;
    this.isOpenHere = isOpenHere;
  }

  void serve() {
    peers.handle(watchTopic, bytes -> watched(CborRecords.read(bytes, Watch.class)));
    peers.handle(
        doneTopic,
        bytes -> {
          done(CborRecords.read(bytes, Call.class));
          return completedFuture(new byte[0]);
        });
  }

  /**
   * Yields true as soon as a call is done. Yields false after {@link #WAIT}, or at once if its
   * runner will send no notice.
   */
  CompletionStage<Boolean> await(String runner, Call call, String key) {
    Watch watch = new Watch(call, key, self);
    CompletionStage<Boolean> notice = notice(call);
    CompletionStage<Boolean> isOpen =
        runner.equals(self)
            ? completedFuture(isOpenHere.test(watch))
            : peers
                .ask(runner, watchTopic, CborRecords.write(watch), WAIT)
                .handle((response, error) -> error == null && response.length > 0);
    return isOpen.thenCompose(willEnd -> willEnd ? notice : completedFuture(false));
  }

  /** Responds with a byte if a notice will follow. */
  private CompletionStage<byte[]> watched(Watch watch) {
    notice(watch.call())
        .thenAccept(isDone -> {
          if (isDone) {
            peers.ask(watch.node(), doneTopic, CborRecords.write(watch.call()), WAIT);
          }
        });
    return completedFuture(new byte[isOpenHere.test(watch) ? 1 : 0]);
  }

  /** Must precede the check that the call is open, or its end could fall between the two. */
  private CompletionStage<Boolean> notice(Call call) {
    CompletableFuture<Boolean> notice =
        awaited.computeIfAbsent(call, _ -> new CompletableFuture<>());
    return notice
        .completeOnTimeout(false, WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> awaited.remove(call, notice));
  }

  void done(Call call) {
    CompletableFuture<Boolean> notice = awaited.get(call);
    if (notice != null) {
      notice.complete(true);
    }
  }
}
