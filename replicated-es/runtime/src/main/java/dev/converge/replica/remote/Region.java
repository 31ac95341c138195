package dev.converge.replica.remote;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A worker's access to the rest of its region. All traffic between workers is a call: a request to
 * a named service, and one response. This is the transport; declare a call as a {@code Service} of
 * {@code pekko.remote}. Thread-safe; nothing blocks.
 */
public interface Region {
  /** The largest request or response. */
  int MAX_BYTES = 320 << 20;

  /** How long a call waits for a partition that is moving, unless its caller has a timeout. */
  Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  /** Returns the region's name, which is the node name of its replicas. */
  String name();

  /** Returns this worker's name. */
  String worker();

  /** Returns the directory that all workers of the region share. */
  Path sharedDir();

  /**
   * Calls a service at the host of a partition, which may be this worker. While the partition has
   * no host, the call waits. It fails with a {@code PartitionUnavailableException} if no handler
   * has run, and with a {@link CallException} otherwise. The stage completes on a dispatcher.
   */
  CompletionStage<byte[]> call(
      int partition, String service, byte[] request, Delivery delivery, Duration timeout);

  /** Calls a service at a worker, at most once; fails with a {@link CallException}. */
  CompletionStage<byte[]> callWorker(
      String worker, String service, byte[] request, Duration timeout);

  /**
   * Registers the handler of a service, before the worker joins its cluster or later.
   *
   * @param service ends in its format version, such as {@code list/1}, because workers of different
   *     releases meet in a rolling upgrade
   */
  void serve(String service, Handler handler);

  /**
   * Delays the handover of a partition that is open here until the hold is closed, by two seconds
   * at most. Returns empty if the partition is elsewhere or already leaving; use {@link #call}
   * then.
   */
  Optional<Hold> hold(int partition);

  /** Returns the cluster's members by name, including this worker once it has joined. */
  List<WorkerState> workers();

  /**
   * Publishes a small value in {@link WorkerState#facts}. The supplier is asked every second, and
   * must not block.
   */
  void publish(String fact, Supplier<String> value);

  /** What may happen to a call whose host is lost or hands the partition over. */
  enum Delivery {
    /** It runs at most once. A handover waits for it; a lost host leaves its outcome unknown. */
    ONCE,
    /** It is a read or is idempotent, and is sent again. A handover waits for it. */
    REPEATABLE,
    /** It waits for news, and is sent again. A handover does not wait for it. */
    POLL
  }

  /** The handler of a service. It runs on a dispatcher and must not block. */
  @FunctionalInterface
  interface Handler {
    /**
     * Returns the response. Encode expected errors in it: of an exception, callers get only the
     * message. A {@code PartitionUnavailableException} for the called partition means that nothing
     * was done, so the call is sent again.
     */
    CompletionStage<byte[]> handle(Request request);
  }

  /**
   * A call as its handler sees it.
   *
   * @param partition open on this worker; -1 for a call to the worker
   * @param caller the name of the calling worker
   * @param timeout how much longer the caller waits
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
  record Request(int partition, String caller, Duration timeout, byte[] bytes) {}

  /** See {@link Region#hold}. */
  interface Hold extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * A member of the region's cluster, with what it last published.
   *
   * @param incarnation differs each time that the worker joins
   * @param status Pekko's member status, such as {@code Up}
   * @param partitions those that are open on it, in order
   */
  record WorkerState(
      String name,
      long incarnation,
      String status,
      boolean isReachable,
      List<Integer> partitions,
      Map<String, String> facts) {}
}
